"""The order of the faults, from a seed.  No side effects."""
import random

OFTEN = {"crash": 3, "switch": 3, "isolation": 2, "hiccup": 3, "kill-daemon": 2, "hang-daemon": 2,
         "path-pulled": 2, "path-hung": 2, "lying-stop": 2, "foreign-network": 3}


def faults(seed, kinds):
    """Yields (kind, random numbers for its details) without end, in rounds that have each kind."""
    rng = random.Random(seed)
    deck = [kind for kind in sorted(kinds) for _ in range(OFTEN.get(kind, 1))]
    while True:
        for kind in rng.sample(deck, len(deck)):
            yield kind, random.Random(rng.getrandbits(64))
