scha_record_set(1ha)

# NAME

scha_record_set - change the record of a resource

# SYNOPSIS

@synopsis scha_record_set@
# DESCRIPTION

The primary of a replicated service tells the cluster which replicas have its commits. The next election relies on it, so follow the rules in
*scha_election_get*(3ha). The command returns when the new record is on the disk of every member of the cluster. Methods may call it. You must be root.

# OPTIONS

@more -s@
The command fails if the record has changed since.
@more -a@
From 1 to their number; 0 without members.
@more -m@
The primary is not one of them.
@options scha_record_set@
# EXAMPLES

```
election=$(scha_election_get -R db-primary) && eval "$election" &&
    scha_record_set -R db-primary -t "$record_term" -s "$record_serial" -a 1 -m node2,node3
```

# EXIT STATUS

0, or the code of the error as in *scha_election_get*(3ha).

# SEE ALSO

*scha_election_get*(1ha), *scha_election_get*(3ha), *scha_calls*(3ha)
