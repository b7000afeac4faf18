scdsbuilder(1ha)

# NAME

scdsbuilder - create an agent by a dialogue

# SYNOPSIS

@synopsis scdsbuilder@
# DESCRIPTION

This is Agent Builder for a terminal. It has two screens of questions. It then prints the commands that follow from your answers, and runs them.

The first screen, Create, asks for vendor, name of the application, version, working directory, failover or scalable, network aware or
not, and C, ksh or GDS. Then it runs *scdscreate*(1ha). The second screen, Configure, asks for the commands and their timeouts, and runs
*scdsconfig*(1ha). Type _p_ to return to the first screen.

An empty line accepts the answer in brackets, and _-_ means an empty answer. The end of the input cancels the dialogue. After a wrong answer the question is
repeated. If the given directory already contains an agent, the brackets show its settings. You can continue with this agent, or create another
one with the same settings under another name.

With *-p* the command asks nothing. RT\_VENDOR, RT\_NAME and START\_CMD are required. The form in the manager (*webd*(1m)) works this way.

# OPTIONS

@options scdsbuilder@
# EXAMPLES

```
scdsbuilder
scdsbuilder -p RT_VENDOR=ACME -p RT_NAME=web -p START_CMD=/usr/sbin/nginx
```

# EXIT STATUS

0: the agent was built. 1: the dialogue was cancelled, or the build has failed. 2: the command line is wrong.

# SEE ALSO

*scdscreate*(1ha), *scdsconfig*(1ha)
