#!/usr/bin/env python3
"""Checks the source tree for rules that a compiler does not check.  tidy.py [ROOT [BUILD]] prints FILE:LINE: TEXT, and exits with 1 for any.

The list `checks` at the end contains the checks.  `allowed` contains the exceptions, each with its reason.
"""
import json
import os
import re
import shutil
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

ROOT = Path(sys.argv[1] if len(sys.argv) > 1 else Path(__file__).parent.parent.parent).resolve()
BUILD = Path(sys.argv[2] if len(sys.argv) > 2 else ROOT / 'build')      # has the headers of the shapes

# ---- exceptions: (rule, file, what) -> reason.  An exception that is no longer needed is reported, too. ----
allowed = {
    ('banned', 'src/node/failfastd/core.c', 'strcpy'): 'the length of the name is checked when it is received',
    ('banned', 'src/node/failfastd/failfast_client.c', 'strcpy'): 'both lengths are checked in the lines before',
    ('banned', 'src/node/failfastd/main.c', 'strcpy'): 'the length is checked in the line before',
    ('banned', 'src/node/failfastd/main.c', 'atoi'): 'a text that is not a number gives 0, which is refused as too small',
    ('banned', 'src/base/breaks.c', 'nanosleep'): 'it waits for nothing, but leaves the processor to others',
    ('banned', 'src/base/clock.h', 'clock_gettime'): 'the one place',
    ('banned', 'src/base/log.c', 'clock_gettime'): 'needs a struct timespec',
    ('banned', 'src/cmd/install/probe.c', 'clock_gettime'): 'needs a struct timespec',
    ('banned', 'src/node/failfastd/panic.c', 'clock_gettime'): 'needs a struct timespec',
    ('banned', 'src/network/net/ip.c', 'strcpy'): 'copies one character to a buffer for an address',
    ('banned', 'tools/lab/boot.c', 'atoi'): 'the numbers come from clusterlab',
    ('banned', 'tools/lab/enter.c', 'atoi'): 'the numbers come from clusterlab',
    ('banned', 'tools/lab/probe.c', 'strcpy'): 'both buffers have the size ANSWER_LIMIT',
    ('banned', 'src/core/ccr/format.c', 'json_string'): 'a damaged table is refused, not repaired',
    ('banned', 'src/cmd/common/options.c', 'json_string'): 'checks that an argument is text',
    ('banned', 'src/cmd/agents/pmfadm.c', 'json_string'): 'checks that an argument is text',
    ('banned', 'tests/unit/lib/test_scha.c', 'strcat'): 'a test, short constants',
    ('banned', 'tests/unit/lib/test_scha.c', 'system'): 'a test, removes its own temporary directory',
    ('banned', 'tests/unit/pmf/test_varlink.c', 'strcpy'): 'a test, short constants',
    ('level', 'src/core/cmm/config.c', 'level > CMM_LEVEL'): 'refuses the tables of a newer release',
    ('level', 'src/core/ops/upgrade.c', 'level > cmm_config_votes'): 'the upgrade commit',
    ('level', 'src/cmd/cluster/scversions.c', 'highest > upgrade.level'): 'is an upgrade commit needed?',
    ('level', 'src/cmd/cluster/scversions.c', 'highest <= upgrade.level'): 'is an upgrade commit needed?',
    ('level', 'src/cmd/common/view.c', 'highest > upgrade.level'): 'is an upgrade commit needed?',
    ('level', 'src/observe/events/status.c', 'highest <= upgrade.level'): 'is an upgrade commit needed?',
    ('level', 'src/observe/web/page/views/nodes.js', 'highest_level > level'): 'is an upgrade commit needed?',
    ('level', 'src/core/ops/simulation.c', 'level != 0'): 'only a forecast gives a level',
    ('level', 'src/core/ops/fence_settings.c', 'level != level_without_first_device'): 'of fence devices',
    ('level', 'src/observe/events/problems.c', 'level == level'): 'of a problem',
}

# Calls that may wait for a disk, a directory service, another process or the network.  While the loop of a daemon waits for one of them, it
# does not renew its lease.  MAY_BLOCK: file -> (calls that are allowed there, reason).
BLOCKING = """getpwuid getpwnam getgrnam getgrgid getgrouplist initgroups getaddrinfo getnameinfo gethostbyname connect
open openat fopen opendir fgets getline read write fsync fdatasync sync rename renameat unlink unlinkat mkdir mkdirat stat access
pnm_files_read scan_text scan_process SCAN_LINE FOR_NAMES FOR_LINES FOR_WORDS
path_mkdirs file_read file_read_text file_write file_write_fd file_replace file_put program_start program_run program_run_on program_do json_load_file json_loadfd json_dump_file uv_spawn posix_spawn execl execv execvp execve fork vfork waitpid wait poll
flock lockf vl_conn_open vl_conn_send vl_conn_recv vl_call_sync pthread_join pthread_cond_wait log_flush
cpg_model_initialize cpg_local_get cpg_join cpg_leave cmap_initialize_map cmap_get cmap_get_uint8 cmap_get_uint32 corosync_cfg_initialize
corosync_cfg_reload_config""".split()
LOOPS = ['src/node/clusterd/', 'src/node/pmfd/', 'src/node/bus/', 'src/node/failfastd/failfast_client.', 'src/base/varlink/', 'src/base/door.',
         'src/base/names.', 'src/base/quota.', 'src/network/pnm/publicnet.']
MAY_BLOCK = {
    'src/node/bus/bus_cpg.c': ('cpg_model_initialize cpg_local_get cpg_join cpg_leave poll',
                               'this node has no lease at that time; poll does not wait'),
    'src/node/bus/corosync_disk.c': ('fdatasync read poll open', 'in a thread, at the start of corosync, or on a non-blocking pipe'),
    'src/base/door.c': ('path_mkdirs stat unlink', 'on /run, which is in memory'),
    'src/base/names.c': ('open getpwuid getgrnam fork waitpid', 'in the helper process, or before the loop when it is started'),
    'src/network/pnm/publicnet.c': ('FOR_LINES FOR_NAMES pnm_files_read', 'on /proc and /sys; the files before the loop, for pnmset, or on a worker'),
    'src/node/clusterd/jobs/boot_mounts.c': ('open access scan_text', 'on a worker; scan_text on /run, which is in memory'),
    'src/node/clusterd/ring/corosync_stats.c': ('cmap_initialize_map cmap_get', 'on a worker'),
    'src/node/clusterd/ring/delay_watch.c': ('file_read file_write rename', 'writing is on a worker; the rest is before the loop'),
    'src/node/clusterd/disk/availability_file.c': ('open fdatasync file_read file_write file_write_fd rename unlink',
                                                   'writing is on a worker; the rest is before the loop'),
    'src/node/clusterd/jobs/devices.c': ('access FOR_LINES', 'access is before the loop; FOR_LINES on /proc'),
    'src/node/clusterd/jobs/upkeep.c': ('access FOR_LINES', 'on /proc and /sys'),
    'src/node/clusterd/api/api.c': ('FOR_LINES', 'on /proc'),
    'src/node/clusterd/disk/epoch_file.c': ('open fdatasync file_read file_write', 'the store writes on its worker; opening is before the loop'),
    'src/node/clusterd/jobs/fence.c': ('read', 'reads from a non-blocking pipe'),
    'src/node/clusterd/disk/journal.c': ('open write rename stat fopen getline path_mkdirs', 'write_out() runs on a worker; loading is before the loop'),
    'src/node/clusterd/jobs/launch.c': ('uv_spawn execv execvp', 'uv_spawn() does not wait for execv(), which is in the child'),
    'src/node/clusterd/jobs/projects.c': ('file_read_text', 'on a worker'),
    'src/node/clusterd/leaselink.c': ('poll', 'at most 12 ms, after the end of the lease, when this node must not act'),
    'src/node/clusterd/leftovers.c': ('poll waitpid vl_call_sync', 'before the loop'),
    'src/node/clusterd/waiting_room.c': ('poll waitpid', 'after the loop, and before the next one; WNOHANG'),
    'src/node/clusterd/sweep.c': ('file_read path_mkdirs vl_conn_open', 'instead of the loop'),
    'src/node/clusterd/main.c': ('fopen mkdir', 'before the loop'),
    'src/node/clusterd/node_end.c': ('open access path_mkdirs unlink poll execl log_flush', 'before the loop, on /run, or before a panic'),
    'src/node/clusterd/ring/nodelist.c': ('open read file_write corosync_cfg_initialize corosync_cfg_reload_config',
                                'work() runs on a worker; reading is before the loop'),
    'src/node/clusterd/disk/quarantine_file.c': ('open fsync rename unlink file_read file_write', 'on a worker, or this node is not a member then'),
    'src/node/clusterd/rejoin.c': ('open execv log_flush json_loadfd', 'after the loop, and before the next one'),
    'src/node/clusterd/network/netstate.c': ('json_load_file', 'on /run, which is in memory'),
    'src/node/clusterd/network/scaler.c': ('poll', 'when the node leaves, after its services have stopped'),
    'src/node/clusterd/jobs/shipped_types.c': ('file_read', 'before the loop'),
    'src/node/clusterd/disk/space_watch.c': ('stat open fdatasync', 'on a worker'),
    'src/node/clusterd/self_test/freeze.c': ('open', 'on a worker'),
    'src/node/clusterd/self_test/gauges.c': ('open opendir connect', 'on /proc and cgroups; a non-blocking socket'),
    'src/node/clusterd/disk/bundles.c': ('open openat mkdir fsync renameat unlink unlinkat file_read file_put FOR_NAMES', 'only the store calls it'),
    'src/node/clusterd/disk/store.c': ('open opendir fopen getline file_read file_write_fd file_put fsync fdatasync rename unlink path_mkdirs',
                             'work() runs on a worker; loading is before the loop'),
    'src/node/failfastd/failfast_client.c': ('connect', 'before the loop'),
    'src/node/pmfd/caller.c': ('scan_text', 'on /proc, which is not on a disk'),
    'src/node/pmfd/cgroup.c': ('FOR_LINES open openat write scan_text', 'on /proc and cgroups, which are not on a disk'),
    'src/node/pmfd/covers.c': ('FOR_NAMES open openat waitpid', 'on /proc and cgroups; it waits only when the loop does not run again'),
    'src/node/pmfd/guard.c': ('access', 'on /run, which is in memory'),
    'src/node/pmfd/keep.c': ('connect open openat FOR_NAMES file_put unlinkat path_mkdirs json_loadfd', 'on /run, which is in memory'),
    'src/node/pmfd/main.c': ('open execvp log_flush', 'before the loop, or after it'),
    'src/node/pmfd/output_log.c': ('open read write mkdir rename flock stat pthread_join', 'in a thread of a supervisor; a non-blocking pipe leads there'),
    'src/node/pmfd/parking.c': ('openat scan_process poll waitpid', 'on cgroups and /proc; WNOHANG; it waits only when the loop does not run again'),
    'src/node/pmfd/stale_owner.c': ('SCAN_LINE scan_process openat', 'on /proc and cgroups, which do not wait for a disk or process'),
    'src/node/pmfd/reapers.c': ('open waitpid', 'in the reaper, a separate process'),
    'src/node/pmfd/remote.c': ('open read', 'on a worker'),
    'src/node/pmfd/run.c': ('read waitpid', 'non-blocking pipes, WNOHANG'),
    'src/node/pmfd/spawn.c': ('access open write execl execvp', 'in the child'),
    'src/node/pmfd/stuck.c': ('scan_text scan_process FOR_NAMES read waitpid', 'calls that a stuck process can block run in a child; WNOHANG'),
    'src/node/pmfd/super.c': ('getpwuid getgrouplist connect open openat read write mkdirat unlinkat poll waitpid scan_process',
                              'the supervisor is another process'),
    'src/node/pmfd/tag.c': ('waitpid', 'WNOHANG'),
    'src/node/pmfd/tag_calls.c': ('scan_process', 'on /proc'),
    'src/node/pmfd/tag_status.c': ('scan_process', 'on /proc'),
    'src/node/pmfd/projects.c': ('openat write mkdirat unlinkat scan_process SCAN_LINE FOR_LINES FOR_NAMES', 'on cgroup2 and /proc'),
    'src/node/pmfd/tree.c': ('FOR_NAMES open openat mkdir mkdirat unlinkat', 'on cgroups, which are not on a disk'),
}

LAYERS = re.findall(r"'(.+?)'", re.search(r'^layers = \[(.*?)\]', (ROOT / 'meson.build').read_text(), re.S | re.M).group(1))

# A module is pure if its first comment, or that of its header, says so.  These are pure, too.
CORES = ['src/core/', 'src/databases/core/', 'src/api/hads/', 'src/node/clusterd/engine/', 'src/node/bus/frame.', 'src/network/pnm/config.',
         'src/storage/cfs/map.', 'src/storage/cfs/message.', 'src/cmd/timeline/timeline_']
# Headers and calls that a core must not use, because it has no access to the outside world.
CORE_INCLUDES = re.compile(r'^\s*#\s*include\s*[<"](node/bus/bus|uv\.h|sys/socket|netdb|poll\.h|sys/epoll|sys/stat|'
                           r'fcntl|pthread|signal\.h|time\.h|sys/time|base/clock|base/file|base/scan|base/varlink|base/log|base/program)')
CORE_CALLS = ['clock_gettime', 'gettimeofday', 'time', 'localtime_r', 'rand', 'random', 'getrandom', 'open', 'fopen', 'read',
              'write', 'socket', 'fork', 'getenv', 'printf', 'fprintf', 'syslog', 'exit', 'abort', 'getpid', 'connect', 'bind',
              'sendto', 'recv', 'recvfrom', 'path_state', 'path_mkdirs', 'path_hostname']

BANNED = {
    'strcpy': 'no limit', 'strcat': 'no limit', 'stpcpy': 'no limit', 'sprintf': 'no limit', 'vsprintf': 'no limit',
    'gets': 'no limit', 'strncpy': 'may leave no NUL', 'alloca': 'no limit', 'strtok': 'keeps state between calls',
    'system': 'starts a shell', 'popen': 'starts a shell', 'mktemp': 'has a race', 'tmpnam': 'has a race', 'tempnam': 'has a race',
    'atoi': 'reports no errors', 'atol': 'reports no errors', 'atof': 'reports no errors', 'rand': 'not seeded by the caller',
    **{f'{name}_digest': 'differs in Nettle 4: use base/digest.h' for name in ['md5', 'sha1', 'sha256', 'hmac_sha256']},
}
STRICT_TEXT = {name: 'fails for a text that is not UTF-8: use base/json.h' for name in ['json_string', 'json_pack']}
ONCE = {'clock_gettime': 'use base/clock.h'}
WAITING = {name: 'a daemon waits for events, not for time' for name in ['sleep', 'usleep', 'nanosleep']}
NO_SLEEP = ['src/' + layer + '/' for layer in LAYERS if layer != 'cmd']

# Only these files may compare levels of the cluster.  All others ask for a feature (base/feature.h).
NEGOTIATES = ['src/base/feature.c', 'src/core/migration/', 'src/node/clusterd/engine/joining.c', 'src/core/cmm/greeting.c', 'src/core/cmm/cmm.c']
# Here a level is something else: of a log, of detail, of fence devices, of folders or of processes.
OTHER_LEVELS = ['src/api/dsdl/', 'src/base/log.c', 'src/cmd/agents/pmfadm', 'src/cmd/groups/scrgadm_print.c', 'src/cmd/nodes/fence_test.c',
                'src/cmd/agents/scds_syslog.c', 'src/node/clusterd/leftovers.c', 'src/node/fence/', 'src/node/footprint/witness.bpf.c',
                'src/node/pmfd/']
OTHER_VALUES = re.compile(r"FENCE_LEVELS_MAX|\bLEVEL_(OK|DEGRADED|FAULTED|UNKNOWN|COUNT)\b|\bNOTE_|SCHA_RSSTATUS_|(cmsg|fts)_level|=== '")
LEVEL = r'(?:\b(?:\w+_)?level(?:_of|_min|_max)?\b(?:\((?:[^()]|\([^()]*\))*\))?|\bCLUSTER_LEVEL\)|\bCMM_LEVEL\b)'
COMPARES = r'\s+(?:[<>]=?|[=!]==?|-(?:lt|le|gt|ge|eq|ne))\s+'
OPERAND = r'(?:[\w.]|->)*'
LEVEL_COMPARISON = re.compile(rf'{LEVEL}"?{COMPARES}{OPERAND}|\b\w*{COMPARES}(?:{OPERAND}|infra_cluster_number\([^;&|]*?){LEVEL}')

FOREIGN_SUBJECTS = {'src/base/': re.compile(r'maria|mysql|postgres|pgsql|heartbeat\.|_replica"|curl|logout|x509', re.I),
                    'src/core/': re.compile(r'maria|mysql|postgres|pgsql|recopy', re.I)}

# No command orders steps.  SENDS send a changing request; MAY_COLLECT do so unless a batch is open.
OPENS_BATCH = {'steps_begin', 'steps_collect_deletion', 'batch_set_open'}
CLOSES_BATCH = {'change_submit_batch', 'change_end', 'steps_end', 'batch_run'}
SENDS = CLOSES_BATCH | {'change_submit', 'dialogue_run', 'operation_run', 'operation_carry_out', 'device_group_do', 'device_group_change'}
MAY_COLLECT = {'request_run', 'requests_run', 'requests_each', 'requests_in_turn', 'step_run', 'step_on', 'step_in_time'}
# The functions of src/cmd that have two such calls.  This list only shrinks.
SENDS_TWICE = {
    # one or the other is sent, or one for each operand
    'cluster/scconf.c': 'run_step', 'groups/scrgadm.c': 'edit_resource', 'hads/hactl.c': 'give_up', 'nodes/clquorum.c': 'each',
    # its form has as_one
    'groups/clrg_config.c': 'delete_one',
}

# A misspelt key reads as the default; a misspelt member of a shape does not compile.  This number only falls.
READ_BY_KEY = re.compile(r'\bju_(?:str|int|obj|arr|bool)\(')
READS_BY_KEY = 984
READS_SLACK = 25

MAX_LINES = 1200
README_ABOVE = 4                        # files in a folder of src/
# Written in parts, so that these patterns do not match this file.
UNFINISHED = re.compile(r'\b(TO' r'DO|FIX' r'ME|XX' r'X)\b')
ELSEWHERE = re.compile(r'(?<![\w.])/wor' r'k\b|\bshared/refer' r'ence\b|\bDESI' r'GN(\.md| section)|\bSTY' r'LE\.md'
                       r'|\b(this|our|the last|another|coding) sess' r'ion\b', re.I)
DATA = [f'tests/fuzz/{corpus.name}/' for corpus in ROOT.glob('tests/fuzz/*-corpus')]
DATA += ['tests/conformance/golden', 'LICENSE']       # not checked
DATA += ['tools/builder/']              # templates
DATA += [f'tests/releases/{said.parent.name}/' for said in ROOT.glob('tests/releases/*/said.json*')]
SKIP = {'.git', '__pycache__', '.pytest_cache', 'subprojects', 'node_modules'}

findings = []
used = set()


def find(rule, path, line, text, what=''):
    """Adds a finding, unless it is allowed."""
    key = (rule, str(path), what)
    if key in allowed:
        used.add(key)
        return
    findings.append((str(path), line, text))


# ---- the tree, read once ----

def walk():
    for folder, dirs, files in os.walk(ROOT):
        dirs[:] = sorted(d for d in dirs if d not in SKIP and not (folder == str(ROOT) and d.startswith('build')))
        for name in sorted(files):
            path = Path(folder, name)
            if name not in SKIP and not path.is_symlink() and not name.endswith(('.pyc', '.log')):
                yield path.relative_to(ROOT)


files = list(walk())
texts = {}
for f in files:
    try:
        texts[f] = (ROOT / f).read_text(encoding='utf-8')
    except UnicodeDecodeError:
        pass
is_data = {f: any(str(f).startswith(d) for d in DATA) for f in files}
sources = [f for f in texts if f.suffix in ('.c', '.h') and not is_data[f]]

TOKENS = re.compile(r'//[^\n]*|/\*.*?\*/|"(?:\\.|[^"\\\n])*"|\'(?:\\.|[^\'\\\n])*\'', re.S)


def code_only(text):
    """Replaces comments and the contents of strings by spaces.  Line numbers stay the same."""
    def blank(m):
        s = m.group(0)
        return re.sub(r'[^\n]', ' ', s) if s[0] == '/' else s[0] + re.sub(r'[^\n]', ' ', s[1:-1]) + s[-1]
    return TOKENS.sub(blank, text)


code = {f: code_only(texts[f]) for f in sources}


def calls(f, names):
    pattern = re.compile(r'(?<![\w.>])(' + '|'.join(names) + r')\s*\(')
    for n, line in enumerate(code[f].split('\n'), 1):
        for m in pattern.finditer(line):
            yield n, m.group(1)


def starts(f, prefixes):
    return any(str(f).startswith(p) for p in prefixes)


# ---- checks ----

def check_banned():
    for f in sources:
        banned = dict(BANNED, **(WAITING if starts(f, NO_SLEEP) else {}), **({**STRICT_TEXT, **ONCE} if starts(f, ['src/']) else {}))
        for n, name in calls(f, banned):
            find('banned', f, n, f'{name}(): {banned[name]}', name)


def check_blocking():
    for f in sources:
        if f.suffix != '.c' or not starts(f, LOOPS):
            continue
        may, used_here = MAY_BLOCK.get(str(f), ('', ''))[0].split(), set()
        for n, name in calls(f, BLOCKING):
            used_here.add(name)
            if name not in may:
                find('blocking', f, n, f'{name}() may block the loop of a daemon: use a worker or a process', name)
        for name in set(may) - used_here:
            find('blocking', 'tests/tidy/tidy.py', 1, f'MAY_BLOCK allows {name}() in {f}, which does not call it')
    for name in set(MAY_BLOCK) - {str(f) for f in sources}:
        find('blocking', 'tests/tidy/tidy.py', 1, f'MAY_BLOCK names {name}, which does not exist')


def check_lease_clock():
    main = Path('src/node/failfastd/main.c')
    if main in texts and 'lease_now_ns(void) { return clock_ns(CLOCK_MONOTONIC_RAW); }' not in texts[main]:
        find('clock', main, 1, 'lease_now_ns() must read CLOCK_MONOTONIC_RAW, which NTP does not slew')
    for n, line in enumerate(code_only(texts.get(main, '')).split('\n'), 1):
        if '&d->lease' in line and re.search(r'\bnow(_ns)?\b', line):
            find('clock', main, n, 'the lease takes its time from lease_now_ns()')


def check_levels():
    for f, text in texts.items():
        is_program = f in code or f.suffix == '.js' or text.startswith('#!')
        if not is_program or not starts(f, ['src/', 'types/']) or starts(f, NEGOTIATES + OTHER_LEVELS) or 'level' not in text.lower():
            continue
        text = code.get(f, text)
        for m in LEVEL_COMPARISON.finditer(text):
            n, what = text.count('\n', 0, m.end()) + 1, ' '.join(m.group(0).split())
            if not OTHER_VALUES.search(text.split('\n')[n - 1]) and not what.endswith(') < 0'):    # the result of a check
                find('level', f, n, f'"{what}" compares a level: ask level_has() for a row of src/base/features.inc', what)


def is_pure(f):
    first_comments = [re.match(r'(/\*.*?\*/)?', texts.get(g, ''), re.S).group(0) for g in (f, f.with_suffix('.h'))]
    return starts(f, CORES) or any(re.search(r'\bpure\b', comment, re.I) for comment in first_comments)


def check_cores():
    for prefix in CORES:
        if not any(starts(f, [prefix]) for f in sources):
            find('core', 'tests/tidy/tidy.py', 1, f'CORES names {prefix}, which does not exist')
    for f in filter(is_pure, sources):
        for n, line in enumerate(texts[f].split('\n'), 1):
            m = CORE_INCLUDES.match(line)
            if m:
                find('core', f, n, f'a core must not access the outside world, but includes {m.group(1)}', m.group(1))
        for n, name in calls(f, CORE_CALLS):
            find('core', f, n, f'a core must not access the outside world, but calls {name}()', name)


def check_subjects():
    """Comments may give examples; code and texts must not know these subjects."""
    for f in sources:
        for prefix, pattern in FOREIGN_SUBJECTS.items():
            if starts(f, [prefix]) and not starts(f, ['src/core/migration/']):      # it knows what each subject has stored
                text = TOKENS.sub(lambda m: '\n' * m.group(0).count('\n') if m.group(0)[0] == '/' else m.group(0), texts[f])
                for m in pattern.finditer(text):
                    find('subject', f, text.count('\n', 0, m.start()) + 1, f'"{m.group(0)}" belongs to the folder of its subject', m.group(0))


def functions_of(f):
    """(name, line, body) of each function of a source."""
    for m in re.finditer(r'^\w[^\n;(=]*?\b(\w+)\([^;{]*?\)\s*(?:\{[^\n]*\}$|\{$.*?^\})', code[f], re.M | re.S):
        yield m.group(1), code[f].count('\n', 0, m.start()) + 1, m.group(0)[m.group(0).index('{'):]


def calls_and_batch(body):
    """(name, is in a batch that this function has opened) of each call."""
    is_open = False
    for statement in body.split(';'):
        names = re.findall(r'\b(\w+)\(', statement)
        is_open |= bool(OPENS_BATCH & set(names))
        yield from ((name, is_open) for name in names)
        is_open &= not CLOSES_BATCH & set(names)


def check_steps():
    """A kill between two requests leaves a half state.  tests/cluster/test_killed_commands.py also finds those of different functions."""
    found = {(str(f), name): (n, list(calls_and_batch(body))) for f in sources if f.suffix == '.c' and starts(f, ['src/cmd/'])
             for name, n, body in functions_of(f)}
    callers = {}
    for key, (_, called) in found.items():
        for name, is_open in called:
            callers.setdefault((key[0], name) if (key[0], name) in found else name, set()).add((key, is_open))

    def collects(key, seen=()):
        """Does it run only while a batch is open?"""
        above = callers.get(key, set()) | callers.get(key[1], set())
        return bool(above) and key not in seen and all(is_open or collects(one, (*seen, key)) for one, is_open in above)

    ordering = {key for key, (_, called) in found.items()
                if sum(name in SENDS or name in MAY_COLLECT and not is_open and not collects(key) for name, is_open in called) > 1}
    listed = {(f'src/cmd/{f}', name) for f, names in SENDS_TWICE.items() for name in names.split()}
    for f, name in ordering - listed:
        find('steps', f, found[f, name][0], f'{name}() sends more than one changing request: make them one config_change, or an operation')
    for f, name in listed - ordering:
        find('steps', 'tests/tidy/tidy.py', 1, f'SENDS_TWICE names {name}() of {f}, which does not any more')


def check_reads_by_key():
    count = sum(len(READ_BY_KEY.findall(code[f])) for f in sources if starts(f, ['src/']) and not starts(f, ['src/base/json.']))
    if count > READS_BY_KEY:
        find('key', 'tests/tidy/tidy.py', 1, f'src has {count} reads by key, more than {READS_BY_KEY}: describe the JSON in src/base/shapes')
    elif count < READS_BY_KEY - READS_SLACK:
        find('key', 'tests/tidy/tidy.py', 1, f'src has only {count} reads by key: lower READS_BY_KEY')


def layer_of(path):
    """The place in LAYERS of a path below src/, or None."""
    return next((i for i, layer in enumerate(LAYERS) if str(path).startswith(layer + '/')), None)


def check_dependencies():
    include = re.compile(r'^\s*#\s*include\s*"([^"]+)"')
    for f in sources:
        if f.parts[0] != 'src':
            continue
        own = layer_of(f.relative_to('src'))
        if own is None:
            find('dependency', f, 1, 'its folder is not in the layers of meson.build')
            continue
        for n, line in enumerate(texts[f].split('\n'), 1):
            m = include.match(line)
            if m and (layer_of(m.group(1)) or 0) > own:
                find('dependency', f, n, f'{LAYERS[own]} must not include {m.group(1)}, which is in a higher layer', m.group(1))


def headers_built_alone():
    """The headers that a source of the build includes before anything else.  The build fails if one of them does not compile alone."""
    database = BUILD / 'compile_commands.json'
    entries = json.loads(database.read_text()) if database.exists() else []
    built = {os.path.normpath(os.path.join(entry['directory'], entry['file'])) for entry in entries}
    firsts = {f: re.match(r'\s*#include "( +)"', code[f]) for f in sources if f.parts[0] == 'src' and str(ROOT / f) in built}
    return {Path('src', texts[f][m.start(1):m.end(1)]) for f, m in firsts.items() if m} & set(sources)


def check_headers():
    """Each header must compile alone; public headers also as C99 and C++."""
    cc = shutil.which('cc') or shutil.which('gcc') or shutil.which('clang')
    flags = subprocess.run(['pkg-config', '--cflags', 'libuv', 'jansson', 'libcpg', 'libnl-route-3.0',
                            'gnutls', 'libxml-2.0', 'libpq', 'libmariadb'], capture_output=True,
                           text=True).stdout.split()
    base = ['-I' + str(ROOT / 'src'), '-I' + str(ROOT / 'include'), '-I' + str(ROOT), '-I' + str(BUILD / 'src'), '-D_GNU_SOURCE',
            '-DPARHELION_PREFIX="/usr/cluster"', '-DPARHELION_VERSION="0"'] + flags
    proven = headers_built_alone()
    # A target may have more include paths than `base`.  One run of the preprocessor shows that no header needs them.
    if subprocess.run([cc, '-M', '-xc', *base, '-'], input=''.join(f'#include "{ROOT / f}"\n' for f in sorted(proven)),
                      capture_output=True, text=True).returncode:
        proven = set()
    jobs = []
    for f in sources:
        if f.suffix != '.h' or f.parts[0] not in ('src', 'include') or f in proven:
            continue
        jobs.append((f, [cc, '-std=gnu23', '-fsyntax-only', '-xc'] + base))
        if f.parts[0] == 'include':
            public = ['-I' + str(ROOT / 'include'), '-fsyntax-only', '-Werror']
            jobs.append((f, [cc, '-std=c99', '-pedantic', '-xc'] + public))
            if shutil.which('g++'):
                jobs.append((f, ['g++', '-std=c++11', '-pedantic', '-xc++'] + public))

    def run(job):
        f, command = job
        p = subprocess.run(command + ['-'], input=f'#include "{ROOT / f}"\nextern int not_empty;\n', capture_output=True,
                           text=True)
        return f, command, p

    with ThreadPoolExecutor(os.cpu_count() or 2) as pool:
        for f, command, p in pool.map(run, jobs):
            if p.returncode:
                errors = [line for line in p.stderr.split('\n') if 'error' in line] or [p.stderr]
                m = re.search(r':(\d+):\d+: (.*)', errors[0])
                find('header', f, int(m.group(1)) if m else 1,
                     f'does not compile alone ({command[1]}): {m.group(2) if m else errors[0]}')
    for f in sources:
        if f.suffix == '.h' and not re.search(r'^#pragma once$|^#ifndef (\w+)\n#define \1\b', texts[f], re.M):
            find('header', f, 1, 'no #pragma once and no guard')


def check_text():
    for f, text in texts.items():
        if is_data[f]:
            continue
        if text and not text.endswith('\n'):
            find('text', f, text.count('\n') + 1, 'no newline at the end')
        in_c = f.suffix in ('.c', '.h')
        for n, line in enumerate(text.split('\n'), 1):
            if line != line.rstrip():
                find('text', f, n, 'white space at the end of the line')
            if in_c and re.match(r' {8}| +\t', line):
                find('text', f, n, 'indentation by spaces')
            m = UNFINISHED.search(line)
            if m:
                find('unfinished', f, n, f'{m.group(1)} must not be in the tree', m.group(1))
            m = ELSEWHERE.search(line)
            if m:
                find('elsewhere', f, n, f'"{m.group(0)}" refers to a place outside the tree', m.group(0))


def check_lines():
    limit = int(re.search(r'ColumnLimit: (\d+)', (ROOT / '.clang-format').read_text()).group(1))
    for f in texts:
        if f.suffix in ('.c', '.h'):
            for n, line in enumerate(texts[f].split('\n'), 1):
                if len(line.expandtabs(8)) > limit:
                    find('line', f, n, f'{len(line.expandtabs(8))} columns; .clang-format has {limit}', '')


def check_sizes():
    for f in sources:
        lines = texts[f].count('\n')
        if f.parts[0] == 'src' and lines > MAX_LINES:
            find('size', f, MAX_LINES, f'{lines} lines, more than {MAX_LINES}: split it')


def check_readmes():
    for folder in [Path('src', layer) for layer in LAYERS]:
        n = sum(1 for f in files if f.parent == folder and f.name != 'meson.build')
        if n > README_ABOVE and folder / 'README.md' not in texts:
            find('readme', folder, 1, f'{n} files and no README.md')


def check_references():
    """Each Markdown file that is named in a text must exist."""
    name = re.compile(r'(?<![\w/.-])((?:[\w.-]+/)*[A-Za-z][\w.-]*\.md)\b')
    for f, text in texts.items():
        if is_data[f] or f.parts[:2] == ('tests', 'tidy'):
            continue
        for n, line in enumerate(text.split('\n'), 1):
            for m in name.finditer(line) if '.md' in line else ():
                target = Path(m.group(1))
                if not any((ROOT / at / target).exists() for at in [f.parent, *f.parent.parents]):
                    find('reference', f, n, f'{m.group(1)} does not exist', m.group(1))


def check_executable():
    for f in files:
        executable = os.access(ROOT / f, os.X_OK)
        script = texts.get(f, '').startswith('#!')
        if executable and not script:
            find('executable', f, 1, 'is executable, but not a script')
        if script and not executable and not is_data[f]:
            find('executable', f, 1, 'begins with #!, but is not executable')


def check_build():
    """Each source must be in the meson.build of its folder or of one above.  'test_' + name also counts."""
    builds = {f.parent: texts[f] for f in texts if f.name == 'meson.build'}
    builds[Path('src/cmd')] += texts[Path('src/cmd/commands.inc')].replace('"', "'")
    for f in sources:
        if f.suffix != '.c':
            continue
        words = {f.name, f.stem} | ({f.stem[5:]} if f.stem.startswith(('test_', 'fuzz_')) else set())
        above = [builds.get(d, '') for d in [f.parent, *list(f.parent.parents)[:2]]]
        if not any(re.search(r"'(?:[\w./]*/)?" + re.escape(w) + "'", b) for w in words for b in above):
            find('build', f, 1, 'is in no meson.build')


checks = [check_banned, check_blocking, check_cores, check_dependencies, check_headers, check_text, check_lines, check_sizes, check_readmes,
          check_subjects, check_steps, check_reads_by_key, check_lease_clock, check_levels, check_references, check_executable, check_build]
for check in checks:
    check()
for key in allowed:
    if key not in used:
        findings.append(('tests/tidy/tidy.py', 1, f'exception no longer needed: {key}'))
for path, line, text in sorted(set(findings)):
    print(f'{path}:{line}: {text}')
sys.exit(1 if findings else 0)
