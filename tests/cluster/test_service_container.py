"""What podman gets from the line of --container."""
import pytest
from service_tools import PODMAN, each, sh, until

pytestmark = pytest.mark.long
RUN = "podman run --ulimit=host -v /usr:/usr:ro -v /run/app:/app"
SAVE = "trap 'sleep 12; echo saved >/app/state; exit' TERM; echo runs >/app/state; sleep 999 & wait"
WORDS = r"""
"CORP\sam" 'a\b $c' d\ e "f\"\$g\\" \
  "h\
i" '' j#k l\
m # comment""".lstrip()


@pytest.fixture(scope="module")
def cluster(make_cluster):
    cluster = make_cluster(nodes=1)
    each(cluster, PODMAN + "mkdir /run/app")
    return cluster


@pytest.fixture(autouse=True)
def no_service_left(cluster):
    yield
    cluster.cmd("node1", "cluster", "service", "remove", "app", timeout=120)


def add(cluster, line):
    done = cluster.cmd("node1", "cluster", "service", "add", "app", "--container", line, timeout=120)
    assert done.returncode == 0, done.stderr
    return done.stderr


@pytest.mark.parametrize("line_end", ["\n", "\r\n"])
def test_the_container_gets_the_words_that_a_shell_would_make(cluster, line_end):
    each(cluster, "rm -f /run/app/words; cat >/run/app/run",
         input="printf '[%s]' \"$@\" >/app/new; mv /app/new /app/words; trap exit TERM; sleep 999 & wait")
    assert add(cluster, f"{RUN} \\\n localhost/site /bin/sh /app/run {WORDS}".replace("\n", line_end)) == ""
    until(cluster, "cat /run/app/words", "]")
    assert sh(cluster, "cat /run/app/words") == sh(cluster, f"printf '[%s]' {WORDS}")


@pytest.mark.parametrize("option, told", [
    ("-e DB_PASSWORD=hunter2", "DB_PASSWORD looks like a secret"),
    ("--env=URL=postgres://app:hunter2@db/shop", "URL looks like a secret"),
    ('-e "HOME=$HOME"', 'gets "$" as it stands'),
    ("-e DB_PASSWORD_FILE=/run/secrets/db -e URL=http://db:80/ -e 'PRICE=$5'", ""),
])
def test_warnings(cluster, option, told):
    said = add(cluster, f"{RUN} {option} localhost/site /bin/sh -c 'trap exit TERM; sleep 999 & wait'")
    assert told in said and bool(said) == bool(told) and "hunter2" not in said


def test_the_container_has_its_time_to_stop(cluster):
    add(cluster, f'{RUN} --stop-timeout 400 localhost/site /bin/sh -c "{SAVE}"')
    until(cluster, "cat /run/app/state", "runs")
    assert int(sh(cluster, "scha_resource_get -O STOP_TIMEOUT -R app")) * 0.8 > 400
    sh(cluster, "cluster service stop app")
    assert sh(cluster, "cat /run/app/state") == "saved\n"
