scha_election_get(3ha)

# NAME

scha_election_get, scha_election_free, scha_record_set - elections and records of replicated services

# SYNOPSIS

\#include \<scha.h\>

*scha_err_t* *scha_election_get*(_rname_, _scha_election_t \*\*election_);

*void* *scha_election_free*(_election_);

*scha_err_t* *scha_record_set*(_rname_, _const scha_record_t \*base_, _const char \*const \*members_, _uint_t acks_);

The DSDL has them as *scds_get_election*, *scds_free_election* and *scds_set_record*, and *scds_print_position* for the answer of the method.

# DESCRIPTION

A resource whose type has the method _Position_ is the primary role of a replicated service. Before its group starts, the cluster opens an election
with the next _term_, and runs Position on each member of the Nodelist. The method prints a line

```
position: MAJOR MINOR [TEXT]
```

with two decimal numbers below 2^63; TEXT is for people. If it fails, the node has no position, and is asked again later.
A node that may have lost data can print _at least:_ in place of _position:_. It then wins only after *clresource accept-loss*.

The _record_ of the resource promises that every acknowledged commit is on the _holder_, and on at least _acks_ of the _members_. A node may win if it is
not behind the holder, or not behind _members - acks + 1_ members. The first election needs all nodes. The winner becomes the holder; if _acks_ is not 0,
the former holder becomes a member. The answer of the holder does not count if it is behind its position at its election, or behind a node with log of its term.

*scha_election_get* returns the election and the record of one moment; _scha_types.h_ explains the members. Free the result with *scha_election_free*.

*scha_record_set* replaces the members, a list of node names that ends with NULL, and _acks_. It succeeds only on the elected node, and only if the
record is still _base_. It returns when every member of the cluster has stored the record. Methods may call it.

# RULES FOR AGENTS

A set A of replicas _implies_ a set B if A.acks, less the number of members of A that B lacks, is at least B.acks.

. The service waits only for a set that implies the record, from its promotion on. To add a replica or to wait for fewer, write the record first.
. To drop a replica or to wait for more, change the service, wait until the new set has all that is written by then, and write the record last.
. The cluster chooses the winner. Start promotes it, and Stop demotes it.
. Position stops receiving from the old primary before it answers.
. Position stores the term on the disk. From then on the replica follows no primary of an earlier term.
. A replica that has lost data fails in Position and in Start, until it has caught up with a promoted primary.
. MAJOR rises with the term in which the last entry of the log was written, and no two terms share a value. MINOR is the place in the log.
. After the first start of a term, the primary may loosen its set only after a write of the record that has succeeded. An older write may still be on its way.

# EXAMPLES

Record that node2 or node3 has each commit:

```
scha_election_t *election;
scha_err_t e = scha_election_get("db-primary", &election);

if (e == SCHA_ERR_NOERR) {
	e = scha_record_set("db-primary", election->record, (const char *[]){ "node2", "node3", NULL }, 1);
	scha_election_free(election);
}
```

# ERRORS

*SCHA_ERR_RSRC*
	The resource does not exist, or its type has no method Position.

*SCHA_ERR_STATE*
	This node is not the primary in the term of _base_.

*SCHA_ERR_SEQID*
	The record has changed; read it again.

*SCHA_ERR_INVAL*, *SCHA_ERR_NODE*
	_acks_ does not fit the members, or one of them is the primary or no node.

After any other error of *scha_calls*(3ha), the record may still change.

# SEE ALSO

*scha_election_get*(1ha), *scha_record_set*(1ha), *scha_calls*(3ha), *scds_calls*(3ha), *r_properties*(5), *clresource*(1m)
