"""Where the tests find the source, the build, and what is kept between clones."""
import os
import pathlib

SOURCE = pathlib.Path(__file__).resolve().parents[2]
BUILD = SOURCE / os.environ.get("BUILD", "build")      # an absolute $BUILD is not changed
CACHE = pathlib.Path(os.environ.get("PARHELION_CACHE", "/var/cache/parhelion-tests"))
