#!/usr/bin/python3
"""Changes one line of a core at a time, and checks that the unit tests of that core fail, or if they pass, the simulator.

    run.py [--unit-only | --sim-only] [--seeds N] [--seconds N] [--jobs N] [--need PERCENT] [--results FILE] [NAME...]
    run.py --check          only check that every original text occurs exactly once

The mutants are in the files *.mut; README.md explains their format.  Exit code 1: fewer than --need percent were killed, or a mutant
does not fit the tree.
"""
import argparse
import json
import os
import shlex
import shutil
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

HERE = Path(__file__).resolve().parent
ROOT = HERE.parent.parent
SIM = 'tests/sim/sim'
SIMS = {'cfs': 'tests/sim-cfs/sim-cfs'}        # folder of the mutated file -> its simulator, if it has its own

# Folder of the mutated file -> the unit tests of that core.
UNIT_TESTS = {
    'lease': ['lease/test_lease', 'core/test_cmm', 'core/test_cmm_parking', 'core/test_quorum'],
    'cmm': ['core/test_cmm', 'core/test_cmm_lost', 'core/test_cmm_timers', 'core/test_quorum', 'core/test_quorum_keys',
            'core/test_fence_orders', 'core/test_cmm_parking', 'core/test_greeting', 'clusterd/test_fencing'],
    'ccr': ['core/test_ccr', 'core/test_ccr_format'],
    'dev': ['clusterd/test_fencing', 'ops/test_ops_cluster'],
    'rgm': ['core/test_rgm_election', 'core/test_rgm_impaired',
            'core/test_rgm', 'core/test_rgm_services', 'core/test_rgm_deps', 'core/test_rgm_links', 'core/test_rgm_boot', 'core/test_rgm_policy',
            'core/test_rgm_scalable', 'core/test_rgm_ops', 'core/test_rgm_api', 'core/test_rgm_explain', 'core/test_rgm_data',
            '../scenarios/scenarios', 'ops/test_ops_table_change', 'clusterd/test_engine', 'clusterd/test_parking'],
    'ops': ['core/test_rgm_election', 'core/test_rgm_ops', 'ops/test_ops_cluster', 'ops/test_ops_table_change', 'core/test_rgm',
            'core/test_rgm_policy', 'core/test_rgm_scalable', 'core/test_rgm_api', '../scenarios/scenarios', 'clusterd/test_engine'],
    'clusterd': ['clusterd/test_engine', 'clusterd/test_parking', 'clusterd/test_writes', 'ops/test_ops_cluster', 'ops/test_ops_table_change'],
    'core': [],         # of the databases
    'health': ['core/test_health'],
    'failfastd': ['pmf/test_failfast_core'],
    'cfs': ['cfs/test_cfs_' + name for name in ('locks', 'answers', 'commits', 'settle', 'server', 'inflight', 'stream')],
    'net': ['net/test_dispatch_ring', 'net/test_dispatch_plan'],
}
UNIT_SECONDS = 60
SEEDS_OF = dict.fromkeys(['election.mut', 'keeper.mut'], ['-s', '4', '-e', '8'])     # table -> the only seeds that run its code


class Mutant:
    def __init__(self, name, file, line):
        self.name, self.file, self.line = name, file, line
        self.original = self.replacement = self.reason = None
        self.killer = self.message = ''         # the unit test or the seed that failed, and its message; '': none


# ---- the table ----

def read_table(path):
    """Rows of one .mut file; raises ValueError with FILE:LINE."""
    mutants, file = [], None
    for number, line in enumerate(path.read_text().splitlines(), 1):
        where = f'{path.name}:{number}'
        if not line.strip() or line.startswith('#'):
            continue
        if line.startswith('file '):
            file = line[5:].strip()
        elif line[0] not in ' -+':
            mutants.append(Mutant(line.strip(), file, where))
        elif not mutants or not file:
            raise ValueError(f'{where}: a row begins with "file PATH", then a name')
        elif line.startswith('- '):
            mutants[-1].original = line[2:]
        elif line.startswith('+ ') and mutants[-1].replacement is None:
            mutants[-1].replacement = line[2:]
        elif line.startswith('+ '):
            raise ValueError(f'{where}: a mutant has one "+" line')
        else:
            mutants[-1].reason = ((mutants[-1].reason or '') + ' ' + line.strip()).strip()
    return mutants


def check(mutant):
    """Returns what is wrong with the mutant, or None."""
    if None in (mutant.original, mutant.replacement, mutant.reason):
        return 'original, replacement or reason is missing'
    if mutant.original == mutant.replacement:
        return 'it changes nothing'
    if not mutant.file.endswith('.c'):
        return f'{mutant.file} is not compiled by itself'
    found = (ROOT / mutant.file).read_text().count(mutant.original)
    if found != 1:
        return f'its original is in {mutant.file} {found} times, not once: {mutant.original.strip()}'
    return None


def load():
    mutants = [m for path in sorted(HERE.glob('*.mut')) for m in read_table(path)]
    bad = [f'{m.line}: {m.name}: {text}' for m in mutants if (text := check(m))]
    names = [m.name for m in mutants]
    bad += [f'two mutants are called {name}' for name in sorted(set(names)) if names.count(name) > 1]
    if bad:
        sys.exit('the table of mutants does not fit the tree:\n' + '\n'.join(bad))
    return mutants


# ---- building: only the changed file is compiled, and linked before the libraries ----

class Build:
    """One unchanged build; a mutant's object replaces that of the library."""

    def __init__(self, path, areas):
        self.path = path
        if not (path / 'build.ninja').exists():
            self.must(['meson', 'setup', str(path), str(ROOT)], ROOT)
        self.tests = {area: [os.path.normpath(f'tests/unit/{t}') for t in UNIT_TESTS[area]] for area in areas}
        self.programs = sorted({SIMS.get(area, SIM) for area in areas} | {t for tests in self.tests.values() for t in tests})
        self.must(['ninja', '-C', str(path), '--quiet', *self.programs], ROOT)
        commands = json.loads((path / 'compile_commands.json').read_text())
        self.compile = {os.path.normpath(path / c['file']): c for c in commands if '.a.p/' in c['output']}
        self.link = {p: self.must(['ninja', '-C', str(path), '-t', 'commands', p], ROOT).splitlines()[-1] for p in self.programs}

    @staticmethod
    def must(command, cwd):
        done = subprocess.run(command, cwd=cwd, check=False, text=True, capture_output=True)
        if done.returncode:
            sys.exit(f'{shlex.join(command)}:\n{done.stdout}{done.stderr}')
        return done.stdout

    def object(self, mutant, folder):
        source = folder / 'src' / mutant.file
        source.parent.mkdir(parents=True, exist_ok=True)
        source.write_text((ROOT / mutant.file).read_text().replace(mutant.original, mutant.replacement))
        known = self.compile[str(ROOT / mutant.file)]
        words = shlex.split(known['command'])
        words[words.index('-c') + 1] = str(source)
        words[words.index('-o') + 1] = str(folder / 'mutant.o')
        words = [w for i, w in enumerate(words) if w not in ('-MD', '-MQ', '-MF') and words[i - 1] not in ('-MQ', '-MF')]
        done = subprocess.run(words + ['-w'], cwd=self.path, check=False, text=True, capture_output=True)
        if done.returncode:
            sys.exit(f'{mutant.line}: {mutant.name} does not compile, so it proves nothing:\n{done.stderr}')

    def program(self, name, folder):
        words = shlex.split(self.link[name])
        out = folder / os.path.basename(name)
        words[words.index('-o') + 1] = str(out)
        words.insert(words.index('-o') + 2, str(folder / 'mutant.o'))
        self.must(words, self.path)
        return out


# ---- killing ----

def unit_verdict(build, mutant, folder):
    for name in build.tests[mutant.file.split('/')[2]]:
        program = build.program(name, folder)
        try:
            done = subprocess.run([program], cwd=ROOT, check=False, capture_output=True, timeout=UNIT_SECONDS)
        except subprocess.TimeoutExpired:
            return os.path.basename(name), 'does not end'
        if done.returncode:
            text = (done.stdout + done.stderr).decode(errors='replace').splitlines()
            failed = [line.split(']')[-1].strip() for line in text if '[  FAILED  ]' in line and 'test(s)' not in line]
            return os.path.basename(name), (failed or [f'exit {done.returncode}'])[0]
    return '', ''


def check_baseline(build):
    """The tests must pass on the unchanged tree."""
    for name in sorted({t for tests in build.tests.values() for t in tests}):
        if subprocess.run([build.path / name], cwd=ROOT, check=False, capture_output=True, timeout=UNIT_SECONDS).returncode:
            sys.exit(f'{name} fails without any mutant')


def sim_verdict(build, mutant, folder, args):
    program = build.program(SIMS.get(mutant.file.split('/')[2], SIM), folder)
    command = ['timeout', '-k', '5', str(args.seconds + 30), program, '-j', '1', '-1', '-n', str(args.seeds), '-w', str(args.seconds),
               *SEEDS_OF.get(mutant.line.split(':')[0], [])]
    done = subprocess.run([str(w) for w in command], cwd=folder, check=False, capture_output=True)
    for line in done.stdout.decode(errors='replace').splitlines():
        if line.startswith('seed '):
            seed, text = line[5:].split(': ', 1)
            return f'seed {seed}', text
    if done.returncode:
        return 'sim', f'exit {done.returncode}'
    return '', ''


def judge(build, mutant, args):
    folder = Path(tempfile.mkdtemp(prefix=f'{mutant.name}.', dir=build.path))
    begin = time.monotonic()
    build.object(mutant, folder)
    if not args.sim_only:
        mutant.killer, mutant.message = unit_verdict(build, mutant, folder)
    if not args.unit_only and not mutant.killer:
        mutant.killer, mutant.message = sim_verdict(build, mutant, folder, args)
    shutil.rmtree(folder)
    print(f'{mutant.name:44} {mutant.killer or "-":18} {time.monotonic() - begin:6.1f} s  '
          f'{mutant.message[:100] if mutant.killer else "SURVIVES"}', flush=True)


# ---- the report ----

def summary(mutants):
    killed = sum(bool(m.killer) for m in mutants)
    return f'{killed} of {len(mutants)} killed ({100 * killed / max(1, len(mutants)):.1f} %)'


def write_results(path, mutants, args):
    lines = ['# Measured', '', 'Written by `run.py`; do not edit.', '',
             f'{summary(mutants)}. The simulator ran only when the unit tests passed: at most {args.seeds} seeds and {args.seconds} s per mutant.',
             '', '| mutant | file | killed by | failure |', '|---|---|---|---|']
    lines += [f'| {m.name} | {m.file.removeprefix("src/")} | {m.killer or "-"} | '
              f'{m.message.replace("|", "/")[:120] if m.killer else "**survives**"} |' for m in mutants]
    path.write_text('\n'.join(lines) + '\n')


def main():
    p = argparse.ArgumentParser(description=__doc__.split('\n')[0])
    p.add_argument('--check', action='store_true', help='only check the table')
    only = p.add_mutually_exclusive_group()
    only.add_argument('--sim-only', action='store_true', help='do not run the unit tests')
    only.add_argument('--unit-only', action='store_true',
                      help='do not run the simulator: about one second per mutant; the simulator may kill more')
    p.add_argument('--seeds', type=int, default=3000)
    p.add_argument('--seconds', type=int, default=90, help='time limit of the simulator per mutant')
    p.add_argument('--jobs', type=int, default=os.cpu_count())
    p.add_argument('--need', type=float, default=95, help='percentage of mutants that must be killed')
    p.add_argument('--build', type=Path, default=Path(os.environ.get('BUILD', 'build')).resolve() / 'mutants')
    p.add_argument('--results', type=Path, help='write the results to this file')
    p.add_argument('names', nargs='*', help='only these mutants')
    args = p.parse_args()
    if args.results and (args.unit_only or args.sim_only or args.names):
        p.error('--results needs a run of all mutants with the unit tests and the simulator')
    mutants = load()
    if args.check:
        print(f'{len(mutants)} mutants fit the tree')
        return 0
    if set(args.names) - {m.name for m in mutants}:
        sys.exit('no such mutant: ' + ', '.join(sorted(set(args.names) - {m.name for m in mutants})))
    mutants = [m for m in mutants if not args.names or m.name in args.names]
    args.build.mkdir(parents=True, exist_ok=True)
    build = Build(args.build, {m.file.split('/')[2] for m in mutants})
    if not args.sim_only:
        check_baseline(build)
    with ThreadPoolExecutor(args.jobs) as pool:
        list(pool.map(lambda m: judge(build, m, args), mutants))
    survivors = [m for m in mutants if not m.killer]
    for m in survivors:
        print(f'survives: {m.name} ({m.line}): {m.reason}')
    if args.results:
        write_results(args.results, mutants, args)
    print(summary(mutants))
    return 100 * (len(mutants) - len(survivors)) < args.need * len(mutants)


if __name__ == '__main__':
    sys.exit(main())
