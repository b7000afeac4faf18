hatimerun(1m)

# NAME

hatimerun - run a program under a time limit

# SYNOPSIS

*hatimerun* *-t* _seconds_ [*-av*] [*-e* _code_] [*-d*] [*-x* _percent_] _program_ [_argument_ ...]

*hatimerun* *-t* _seconds_ [*-v*] [*-e* _code_] [*-k* _signal_] [*-d*] [*-x* _percent_] _program_ [_argument_ ...]

# DESCRIPTION

This command runs a program in its own process group and waits for it. After a timeout it sends a signal to the group, and
to all other processes that the program has started, also after *setsid*(2). It returns without waiting for them to end. When hatimerun gets TERM, INT
or HUP, it ends the program in the same way.

# OPTIONS

*-t* _seconds_
	The time limit. Required.

*-a*
	Leave the program running after a timeout. Not possible with *-k*.

*-k* _signal_
	The signal to send, by number or name; default KILL.

*-e* _code_
	Exit status after a timeout, 0 to 255; default 99.

*-d*
	Measure the time from the moment when the program itself is executed.

*-x* _percent_
	Warn on standard error if the program ended in time, but used more than this share of the limit.

*-v*
	Report each step on standard error.

# EXIT STATUS

The exit status of the program, or 128 + n when signal n ended it. 99, or the value of *-e*: timeout. 98: the command line is wrong, the
program cannot be executed, or a signal ended hatimerun.

# EXAMPLES

```
hatimerun -t 10 -k TERM /opt/web/check || echo "web does not answer"
```

# SEE ALSO

*halockrun*(1m), *pmfadm*(1m)
