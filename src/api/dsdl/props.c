/* The property functions of the table, and extension properties of any name. */
#include "api/dsdl/props.h"

#include "api/dsdl/handle.h"

enum prop_object { PROP_RESOURCE, PROP_GROUP, PROP_TYPE, PROP_EXT, PROP_OBJECT_COUNT };

static const enum optag_object optag_objects[PROP_OBJECT_COUNT] = {
	[PROP_RESOURCE] = OPTAG_RESOURCE, [PROP_GROUP] = OPTAG_GROUP, [PROP_TYPE] = OPTAG_TYPE,
};

static const struct { enum prop_object object; const char *tag; union prop_value none; } rows[PROP_COUNT] = {
#define NUMBER_ROW(name, type, obj, tag, dflt)  [PROP_##name] = { PROP_##obj, tag, { .n = dflt } },
#define POINTER_ROW(name, type, obj, tag)       [PROP_##name] = { PROP_##obj, tag, { .p = NULL } },
	PROPS(NUMBER_ROW, POINTER_ROW)
#undef NUMBER_ROW
#undef POINTER_ROW
};

static const struct { const char *name; scha_prop_type_t type; enum optag_out out; } types[] = {
	{ "STRING",      SCHA_PTYPE_STRING,      OPTAG_STRING },
	{ "INT",         SCHA_PTYPE_INT,         OPTAG_INT },
	{ "BOOLEAN",     SCHA_PTYPE_BOOLEAN,     OPTAG_BOOLEAN },
	{ "ENUM",        SCHA_PTYPE_ENUM,        OPTAG_STRING },
	{ "STRINGARRAY", SCHA_PTYPE_STRINGARRAY, OPTAG_STRARRAY },
};

static const struct property *extension_find(const struct scds *s, const char *name)
{
	FOR_ALL(prop, s->replies.resource->properties)
		if (strieq(prop->name, name) && prop->extension)
			return prop;
	return NULL;
}

/* The value of this node, if the property has values per node.  NULL: Validate has only values of other nodes.  Caller decrefs. */
static json_t *extension_value(const struct scds *s, const struct property *prop)
{
	const char *value = ju_str(prop->values, s->replies.resource->self, prop->has.value ? prop->value : NULL);

	return value ? ju_string(value) : NULL;
}

static void fill(struct scds *s, enum prop_id id)
{
	_cleanup_json_ json_t *value = NULL;
	enum optag_out out;

	if (rows[id].object == PROP_EXT) {
		value = extension_value(s, extension_find(s, rows[id].tag) ?: &no_property);
		out = id == PROP_ext_confdir_list ? OPTAG_STRARRAY : OPTAG_INT;
	} else {
		const struct optag *tag = optag_find(optag_objects[rows[id].object], rows[id].tag);

		assert(tag && tag->value);
		value = optag_value(tag, &(struct optag_query) { .of = s->replies });
		out = tag->out;
	}
	s->values[id] = rows[id].none;
	if (value)                              /* NULL: the type does not declare the property */
		(void)optag_convert(out, value, &s->results, &s->values[id]);
}

void props_fill(struct scds *s)
{
	for (enum prop_id id = 0; id < PROP_COUNT; id++)
		fill(s, id);
}

#define NUMBER_FUNCTION(name, type, obj, tag, dflt) \
	type scds_get_##name(scds_handle_t handle) \
	{ \
		const struct scds *s = scds_of(handle); \
	\
		return (type)(s ? s->values[PROP_##name] : rows[PROP_##name].none).n; \
	}
#define POINTER_FUNCTION(name, type, obj, tag) \
	type scds_get_##name(scds_handle_t handle) \
	{ \
		const struct scds *s = scds_of(handle); \
	\
		return s ? s->values[PROP_##name].p : NULL; \
	}
PROPS(NUMBER_FUNCTION, POINTER_FUNCTION)

/* ---- any extension property ---- */

/* value must be first: scds_free_ext_property() casts a pointer to it to the whole struct. */
struct extension {
	scha_extprop_value_t value;
	struct result       *results;
};

/* During Validate -c the type of a property is unknown, so any type that the agent asks for is accepted. */
static bool type_is(const struct property *prop, scha_prop_type_t type)
{
	for (size_t i = 0; i < ARRAY_SIZE(types); i++)
		if (strieq(types[i].name, prop->type))
			return types[i].type == type;
	return !prop->has.type;
}

static scha_err_t convert(const struct scds *s, const json_t *value, scha_prop_type_t type, struct extension *ret)
{
	ret->value.prop_type = type;
	for (size_t i = 0; i < ARRAY_SIZE(types); i++)
		if (types[i].type == type)
			return optag_convert(types[i].out, value, &ret->results, &ret->value.val);
	return SCHA_ERR_INVAL;
}

scha_err_t scds_get_ext_property(scds_handle_t handle, const char *property_name, scha_prop_type_t property_type,
				 scha_extprop_value_t **property_value)
{
	const struct scds *s = scds_of(handle);
	struct extension *extension;
	_cleanup_json_ json_t *value = NULL;
	const struct property *prop;
	scha_err_t e;

	if (!s || !property_name || !property_value)
		return SCHA_ERR_INVAL;
	prop = extension_find(s, property_name);
	if (!prop)
		return SCHA_ERR_PROP;
	if (!type_is(prop, property_type))
		return SCHA_ERR_INVAL;
	extension = xcalloc(1, sizeof *extension);
	value = extension_value(s, prop);
	e = convert(s, value, property_type, extension);
	if (e != SCHA_ERR_NOERR)
		scds_free_ext_property(&extension->value);
	else
		*property_value = &extension->value;
	return e;
}

void scds_free_ext_property(scha_extprop_value_t *property_value)
{
	struct extension *extension = (struct extension *)property_value;

	if (!extension)
		return;
	results_free(extension->results);
	free(extension);
}
