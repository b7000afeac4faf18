/* hatimerun -t secs [-av] [-e code] [-k sig] [-d] [-x pct] prog args
 *
 * Exit codes: that of the program; 128+n if signal n ended it; 99 (or -e) after the time-out; 98 for errors of hatimerun itself and
 * after SIGTERM. */
#include <errno.h>
#include <fcntl.h>
#include <getopt.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <sys/wait.h>
#include <time.h>

#include "base/buf.h"
#include "base/macros.h"
#include "base/reaper.h"
#include "base/service_clock.h"
#include "cmd/cmd.h"
#include "cmd/agents/signame.h"

#define EXIT_TIMEOUT 99
#define EXIT_OWN     98

struct options {
	int  limit_s, code, signal, percent;    /* percent -1: no report */
	bool leave, verbose, from_exec;
};

static uint64_t now_ms(void) { return (uint64_t)service_clock_ms(); }

static void say_if_verbose(const struct options *o, const char *fmt, ...) _printf_(2, 3);
static void say_if_verbose(const struct options *o, const char *fmt, ...)
{
	va_list ap;

	if (!o->verbose)
		return;
	(void)fputs("hatimerun: ", stderr);
	va_start(ap, fmt);
	(void)vfprintf(stderr, fmt, ap);
	va_end(ap);
	(void)fputc('\n', stderr);
}

static int usage(void)
{
	(void)fprintf(stderr, "usage: hatimerun -t secs [-av] [-e code] [-d] [-x percent] prog args\n"
		"       hatimerun -t secs [-v] [-e code] [-k signal] [-d] [-x percent] prog args\n");
	return EXIT_OWN;
}

/* 0, or the exit code after an error message. */
static int parse_options(int argc, char **argv, struct options *o)
{
	bool has_signal = false;
	int opt, r = 0;

	*o = (struct options) { .code = EXIT_TIMEOUT, .signal = SIGKILL, .percent = -1 };
	optind = 1;
	while ((opt = getopt(argc, argv, "+t:k:e:avdx:")) >= 0) {
		switch (opt) {
		case 't':
			r = number_parse(optarg, 1, INT32_MAX / 1000, &o->limit_s);
			break;
		case 'k':
			r = o->signal = signal_parse(optarg);
			has_signal = true;
			break;
		case 'e':
			r = number_parse(optarg, 0, 255, &o->code);
			break;
		case 'x':
			r = number_parse(optarg, 0, 100, &o->percent);
			break;
		case 'a':
			o->leave = true;
			break;
		case 'v':
			o->verbose = true;
			break;
		case 'd':
			o->from_exec = true;
			break;
		default:
			return usage();
		}
		if (r < 0) {
			(void)fprintf(stderr, "hatimerun: -%c does not take \"%s\"\n", opt, optarg);
			return usage();
		}
	}
	if (o->limit_s == 0 || optind >= argc || (o->leave && has_signal))
		return usage();
	return 0;
}

[[noreturn]] static void child(char **argv, const sigset_t *mask)
{
	(void)sigprocmask(SIG_SETMASK, mask, NULL);
	execvp(argv[0], argv);
	(void)fprintf(stderr, "hatimerun: cannot execute %s: %s\n", argv[0], strerror(errno));
	_exit(EXIT_OWN);
}

/* -d: the program runs as soon as the close-on-exec pipe is closed. */
static void wait_for_exec(int fd)
{
	char c;

	while (read(fd, &c, 1) < 0 && errno == EINTR)
		;
}

static void end_child(const struct options *o, const struct reaper *reaper)
{
	if (o->leave) {
		say_if_verbose(o, "process %d is still running", (int)reaper->program);
		return;
	}
	say_if_verbose(o, "signal %d to process group %d", o->signal, (int)reaper->program);
	reaper_signal(reaper, o->signal);
}

static int child_code(const struct options *o, int status, uint64_t took_ms)
{
	uint64_t percent = took_ms / 10 / (uint64_t)o->limit_s;

	if (o->percent >= 0 && percent > (uint64_t)o->percent)
		(void)fprintf(stderr, "hatimerun: used %llu percent of the limit of %d seconds\n",
			      (unsigned long long)percent, o->limit_s);
	if (WIFSIGNALED(status)) {
		say_if_verbose(o, "the program was ended by signal %d", WTERMSIG(status));
		return 128 + WTERMSIG(status);
	}
	return WEXITSTATUS(status);
}

static int wait_child(const struct options *o, const struct reaper *reaper, uint64_t begun, const sigset_t *watched)
{
	uint64_t deadline = begun + (uint64_t)o->limit_s * 1000;

	for (;;) {
		uint64_t now = now_ms(), left = deadline > now ? deadline - now : 0;
		struct timespec limit = { .tv_sec = (time_t)(left / 1000), .tv_nsec = (long)(left % 1000) * 1000000 };
		int status, sig;

		if (waitpid(reaper->pid, &status, WNOHANG) == reaper->pid)
			return child_code(o, status, now_ms() - begun);
		if (left == 0) {
			say_if_verbose(o, "time-out after %d seconds", o->limit_s);
			end_child(o, reaper);
			return o->code;
		}
		sig = sigtimedwait(watched, NULL, &limit);
		if (sig > 0 && sig != SIGCHLD) {
			say_if_verbose(o, "ended by signal %d", sig);
			end_child(o, reaper);
			return EXIT_OWN;
		}
	}
}

int cmd_hatimerun(int argc, char **argv)
{
	struct options o;
	sigset_t watched, old;
	uint64_t begun;
	int fds[2];
	struct reaper reaper;
	int r;

	r = parse_options(argc, argv, &o);
	if (r)
		return r;
	sigemptyset(&watched);
	sigaddset(&watched, SIGCHLD);
	sigaddset(&watched, SIGTERM);
	sigaddset(&watched, SIGINT);
	sigaddset(&watched, SIGHUP);
	(void)signal(SIGCHLD, SIG_DFL);         /* restore SIGCHLD: if it is ignored, waitpid() finds no child */
	(void)sigprocmask(SIG_BLOCK, &watched, &old);
	begun = now_ms();
	r = pipe2(fds, O_CLOEXEC) < 0 ? -errno : reaper_fork(&reaper, false);
	if (r < 0) {
		(void)fprintf(stderr, "hatimerun: cannot start a process: %s\n", strerror(-r));
		return EXIT_OWN;
	}
	if (r == 0)
		child(argv + optind, &old);
	close(fds[1]);
	if (o.from_exec) {
		wait_for_exec(fds[0]);
		begun = now_ms();
	}
	close(fds[0]);
	return wait_child(&o, &reaper, begun, &watched);
}
