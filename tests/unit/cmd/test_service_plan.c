/* From the choice of a user to groups and resources. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "base/json.h"
#include "cmd/services/plan.h"

#define LIST(...)                                                                \
	{                                                                        \
		(char **)(const char *[]){ __VA_ARGS__, NULL },                  \
			sizeof((const char *[]){ __VA_ARGS__ }) / sizeof(char *) \
	}

/* One line for each group and resource; "~" marks one that exists. */
static char *text_of(const struct service_plan *plan)
{
	struct buf b = { 0 };

	FOR_ALL(item, *plan) {
		const char *words[] = { item->group, item->type, item->is_scalable ? "scalable" : NULL,
					item->nodes, item->hosts };

		if (item->action == PLAN_TYPE)
			continue;
		buf_printf(&b, "%s%s",
			   item->action == PLAN_ONLINE ? "start "
			   : item->exists	       ? "~"
						       : "",
			   item->name);
		for (size_t i = 0; i < ARRAY_SIZE(words); i++)
			if (words[i])
				buf_printf(&b, " %s", words[i]);
		FOR_ALL(property, item->properties)
			buf_printf(&b, " %s", property);
		buf_puts(&b, "\n");
	}
	return buf_take(&b);
}

static void expect(const struct service_choice *choice, const struct service_facts *facts, const char *want)
{
	_cleanup_(service_plan_done) struct service_plan plan = { 0 };
	_cleanup_free_ char *text = NULL;

	service_plan_make(choice, facts, &plan);
	text = text_of(&plan);
	assert_string_equal(text, want);
}

static void test_a_program_without_clients(void **state)
{
	(void)state;
	expect(&(struct service_choice){ .name = "a", .run = "x", .reload = "HUP" },
	       &(struct service_facts){ .can_limit_outage = true },
	       "a-rg\n"
	       "a a-rg SUNW.gds Network_aware=FALSE Start_command=x Reload_command=kill -HUP $MAINPID "
	       "Outage_limit=45\n"
	       "start a-rg\n");
}

static void test_address_and_data(void **state)
{
	struct service_choice choice = {
		.name = "a", .run = "/d/x", .address = "h", .ports = "80, 53/udp", .data = "/d"
	};
	struct service_facts facts = { .mount_point = "/d", .device_group = "dg", .data_nodes = "n1,n2" };

	(void)state;
	expect(&choice, &facts,
	       "a-rg n1,n2 Drain_timeout=3\n"
	       "a-ip a-rg SUNW.LogicalHostname h\n"
	       "a-fs a-rg SUNW.HAStoragePlus FilesystemMountPoints=/d GlobalDevicePaths=dg\n"
	       "a a-rg SUNW.gds Resource_dependencies=a-ip Port_list=80/tcp,53/udp "
	       "Resource_dependencies_offline_restart=a-fs Start_command=/d/x\n"
	       "start a-rg\n");
	facts.lacks_data = true;
	expect(&choice, &facts,
	       "a-rg n1,n2 Drain_timeout=3\n"
	       "a-ip a-rg SUNW.LogicalHostname h\n"
	       "a a-rg SUNW.gds Resource_dependencies=a-ip Port_list=80/tcp,53/udp Start_command=true\n"
	       "start a-rg\n");
}

static void test_scalable_with_health_checks(void **state)
{
	(void)state;
	expect(&(struct service_choice){ .name = "a",
					 .type = "T",
					 .address = "h",
					 .ports = "80",
					 .health_port = "8008",
					 .is_scalable = true },
	       &(struct service_facts){ 0 },
	       "a-sa-rg\n"
	       "a-ip a-sa-rg SUNW.SharedAddress scalable h\n"
	       "start a-sa-rg\n"
	       "a-rg scalable RG_dependencies=a-sa-rg Drain_timeout=3\n"
	       "a a-rg T Scalable=TRUE Network_resources_used=a-ip Port_list=80/tcp\n"
	       "start a-rg\n"
	       "a-health-rg scalable\n"
	       "a-health a-health-rg PARHELION.health_check Resource=a Port=8008\n"
	       "start a-health-rg\n");
}

static void test_joined(void **state)
{
	(void)state;
	expect(&(struct service_choice){ .name = "b",
					 .with = "a",
					 .run = "x",
					 .files = LIST("/e", "/f"),
					 .properties = LIST("outage_limit=9") },
	       &(struct service_facts){
		       .can_limit_outage = true, .group = "shop", .address = "door", .needed = LIST("db") },
	       "~shop Compared_files+=/e,/f\n"
	       "b shop SUNW.gds R_description=service-with:a Resource_dependencies=door,db{ANY_NODE} "
	       "Network_aware=FALSE Start_command=x outage_limit=9\n");
}

static void test_a_change(void **state)
{
	_cleanup_json_ json_t *json =
		ju_pack("{ss,ss,s[{ss,ss}]}", "name", "a", "type", "SUNW.gds:6", "properties", "name",
			"Resource_dependencies", "value", "own,old{ANY_NODE}");
	_cleanup_shape_ const struct resource_config *now = resource_config_read(json);
	struct service_facts facts = { .can_limit_outage = true,
				       .program = now,
				       .group = "shop",
				       .group_nodes = "n1",
				       .needed = LIST("db") };

	(void)state;
	expect(&(struct service_choice){ .name = "a", .address = "h", .ports = "80", .health_port = "8008" },
	       &facts,
	       "a-ip shop SUNW.LogicalHostname h\n"
	       "~a Port_list=80/tcp Network_aware=TRUE Resource_dependencies+=a-ip\n"
	       "a-health-rg scalable Nodelist=n1\n"
	       "a-health a-health-rg PARHELION.health_check Resource=a Port=8008\n"
	       "start a-health-rg\n");
	facts.address = "door";
	expect(
		&(struct service_choice){
			.name = "a", .address = "h", .nodes = "n2", .needs = LIST("db"), .user = "" },
		&facts,
		"~shop Nodelist=n2\n"
		"~door HostnameList=h\n"
		"~a Resource_dependencies=own,db{ANY_NODE} User=\n");
}

/* The cluster must recognise each resource of a plan as that part. */
static void test_the_parts_are_recognised(void **state)
{
	(void)state;
	for (unsigned bits = 0; bits < 8; bits++) {
		struct service_choice choice = { .name = "a",
						 .run = "x",
						 .ports = "80",
						 .health_port = "8008",
						 .address = bits & 1 ? "h" : NULL,
						 .data = bits & 2 ? "/d" : NULL,
						 .is_scalable = bits & 4 };
		_cleanup_(service_plan_done) struct service_plan plan = { 0 };

		service_plan_make(&choice, &(struct service_facts){ .mount_point = "/d" }, &plan);
		FOR_ALL(item, plan) {
			_cleanup_json_ json_t *table = json_object();
			_cleanup_(service_member_done) struct service_member member = { PART_NONE };

			if (!item->group)
				continue;
			FOR_ALL(other, plan)
				if (other->group && streq(other->group, item->group))
					ju_set_strf(table, other->type, "rs.%s.type", other->name);
			member = service_member_of(item->group, table, item->name);
			assert_int_equal(member.part, item->part);
			assert_string_equal(member.service, "a");
		}
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_a_program_without_clients),
		cmocka_unit_test(test_address_and_data),
		cmocka_unit_test(test_scalable_with_health_checks),
		cmocka_unit_test(test_joined),
		cmocka_unit_test(test_a_change),
		cmocka_unit_test(test_the_parts_are_recognised),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
