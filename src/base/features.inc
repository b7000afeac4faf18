/* The features that the last release lacks, one row each: the name after FEATURE_, the level that brings it, what a refusal calls it, and
 * details for docs/formats.md. */

FEATURE(MIGRATION, 6, "the migration", "tables without the forms and defaults of earlier releases")
FEATURE(GUARDS, 6, "the wait for nodes that nothing stops", "the request node_guard; keys guard.ID in service_state")
FEATURE(BINDINGS, 6, "the binding of a service to its data", "the requests service_bind and service_unbind; keys bound.RESOURCE in service_state; strict in roll_standby")
FEATURE(FLOOR, 6, "the protection from a reverted primary", "the request record_floor; keys floor.RESOURCE in service_state; keys first_term, skipped and end_* in a record; positions of nodes that refuse")
FEATURE(SHARED_FILES, 6, "the common version of files without a sync", "entries of the kind large, and the member unasked, in a bundle of files")
