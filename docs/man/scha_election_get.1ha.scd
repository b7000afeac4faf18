scha_election_get(1ha)

# NAME

scha_election_get - print the election and the record of a resource

# SYNOPSIS

@synopsis scha_election_get@
# DESCRIPTION

A resource whose type has the method _Position_ starts only on a node that wins an election. This command prints the state of that election and the
record, all of one moment, as lines NAME=VALUE for *eval*. Later releases may add lines. *scha_election_get*(3ha) has the rules for agents.

_term_
	The term of the open election, else that of the record.

_open_
	TRUE while an election is open, else FALSE.

_self_
	The name of this node.

_primary_
	The node that replicas may follow. Empty while the group is offline, or an election is open.

_record\_serial_, _record\_term_
	They name this record for *scha_record_set*(1ha). Both are 0 until the first election has ended.

_record\_holder_, _record\_members_, _record\_acks_
	Every acknowledged commit is on the holder, and on at least so many of the members. Commas separate their names.

_record\_forced_
	The last term that began with *clresource accept-loss*, or 0.

# OPTIONS

@options scha_election_get@
# EXAMPLES

```
election=$(scha_election_get -R db-primary) && eval "$election" && echo "$primary in term $term"
```

# EXIT STATUS

0, or the code of the error as in *scha_calls*(3ha): 14 if the resource does not exist or has no elections.

# SEE ALSO

*scha_record_set*(1ha), *scha_election_get*(3ha), *clresource*(1m)
