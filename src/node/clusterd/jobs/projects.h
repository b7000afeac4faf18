/* Tells pmfd the projects of the resources on this node, and reports the settings that have no effect. */
#pragma once

struct node;
struct projects;

struct projects *projects_new(struct node *node);
/* Has pmfd got the settings of this project?  If not, they are sent now. */
bool projects_are_set(struct projects *projects, const char *name);
