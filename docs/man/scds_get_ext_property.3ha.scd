scds_get_ext_property(3ha)

# NAME

scds_get_ext_property, scds_free_ext_property - read an extension property

# SYNOPSIS

cc -I /usr/cluster/include ... -L /usr/cluster/lib -ldsdev

```
#include <rgm/libdsdev.h>

scha_err_t scds_get_ext_property(scds_handle_t handle, const char *name,
	scha_prop_type_t type, scha_extprop_value_t **value);
void scds_free_ext_property(scha_extprop_value_t *value);
```

# DESCRIPTION

*scds_get_ext_property*() returns the value that the property had at *scds_initialize*(). In the method _Validate_ that is the new value, which it must
check. If the property has a value for each node, it is that of this node. The case of _name_ does not count.

_type_ is the type that the registration file declares. It selects the member that has the value:

[[ SCHA_PTYPE_STRING
:[ val.val_str
|  SCHA_PTYPE_INT
:  val.val_int
|  SCHA_PTYPE_BOOLEAN
:  val.val_boolean
|  SCHA_PTYPE_ENUM
:  val.val_enum
|  SCHA_PTYPE_STRINGARRAY
:  val.val_strarray

The caller frees the value with *scds_free_ext_property*(), which also accepts NULL.

# RETURN VALUE

SCHA_ERR_NOERR. SCHA_ERR_PROP: the type does not declare the property. SCHA_ERR_INVAL: the property has another type, or an argument is invalid. After an
error, _value_ is unchanged.

# EXAMPLES

```
#include <rgm/libdsdev.h>

int workers(scds_handle_t handle)
{
	scha_extprop_value_t *value;
	int n;

	if (scds_get_ext_property(handle, "Workers", SCHA_PTYPE_INT, &value) != SCHA_ERR_NOERR)
		return 1;
	n = value->val.val_int;
	scds_free_ext_property(value);
	return n;
}
```

# SEE ALSO

*scds_property_functions*(3ha), *scds_calls*(3ha), *r_properties*(5)
