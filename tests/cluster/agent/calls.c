/* A method that makes the calls of the DSDL which the variable CALLS lists, and prints each result.
 * Example: CALLS="svc 0 /bin/sleep 9,wait 1".  Each call has a name, a number, and perhaps a text. */
#include <rgm/libdsdev.h>
#include <stdlib.h>

static int storage_status(scds_handle_t h)
{
	scds_hasp_status_t status;

	return scds_hasp_check(h, &status) == SCHA_ERR_NOERR ? (int)status : -1;
}

static int call(scds_handle_t h, const char *name, int n, const char *text)
{
	const scha_str_array_t *nodes = scds_get_rt_installed_nodes(h);

	if (strcmp(name, "svc") == 0)
		return scds_pmf_start(h, SCDS_PMF_TYPE_SVC, 0, text, n);
	if (strcmp(name, "other") == 0)
		return scds_pmf_start(h, SCDS_PMF_TYPE_OTHER, 0, text, n);
	if (strcmp(name, "monitor") == 0)
		return scds_pmf_start(h, SCDS_PMF_TYPE_MON, 0, text, n);
	if (strcmp(name, "stop") == 0)
		return scds_pmf_stop(h, (scds_pmf_type_t)n, 0, SIGTERM, 30);
	if (strcmp(name, "restart_fm") == 0)
		return scds_pmf_restart_fm(h, n);
	if (strcmp(name, "wait") == 0)
		return scds_svc_wait(h, n);
	if (strcmp(name, "action") == 0)
		return scds_fm_action(h, n, 0);
	if (strcmp(name, "timerun") == 0)
		return scds_timerun(h, text, n, SIGKILL, &n);
	if (strcmp(name, "lose_daemons") == 0)
		return setenv("PARHELION_ROOT", "/nonexistent", 1);
	if (strcmp(name, "all_is_null") == 0)
		return nodes->is_ALL_value && !nodes->str_array;
	return strcmp(name, "hasp") == 0 ? storage_status(h) : -1;
}

int main(int argc, char *argv[])
{
	char *rest = getenv("CALLS");
	scds_handle_t h;

	if (scds_initialize(&h, argc, argv) != SCHA_ERR_NOERR)
		return 1;
	while (rest) {
		char *text = strsep(&rest, ",");
		const char *name = strsep(&text, " "), *number = strsep(&text, " ");

		printf("%d\n", call(h, name, number ? (int)strtol(number, NULL, 10) : 0, text));
	}
	scds_close(&h);
	return 0;
}
