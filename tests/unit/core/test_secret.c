/* Which values are secret, and where they are hidden. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>

#include <errno.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/secret.h"

static const struct { const char *key; bool secret; } names[] = {
	{ "fence.1.passwd", true }, { "cluster.nodes.2.fence.3.password", true }, { "fence.1.snmp_priv_passwd", true },
	{ "fence.1.secret_key", true }, { "fence.1.Token", true }, { "fence.1.community", true }, { "passwd", true },
	{ "fence.1.passwd_file", false }, { "fence.1.passwd_script", false }, { "fence.1.identity_file", false },
	{ "fence.1.token_lifetime", false },
	{ "fence.1.ip", false }, { "fence.1.port", false }, { "privatehostname", false }, { "secret.1.port", false },
	{ "cluster.quorum_devices.1.properties.secret_file", false }, { "", false },
};

static void test_names(void **state)
{
	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(names); i++)
		if (secret_is_name(names[i].key) != names[i].secret)
			fail_msg("%s", names[i].key);
}

/* A reply of the socket, and the version that every user may see. */
static const struct { const char *in, *out; } replies[] = {
	{ "{\"data\":{\"fence.1.ip\":\"10.0.0.1\",\"fence.1.passwd\":\"x\"}}",
	  "{\"data\":{\"fence.1.ip\":\"10.0.0.1\",\"fence.1.passwd\":\"(hidden)\"}}" },
	{ "[{\"set\":{\"fence.1.passwd\":[null,\"x\"],\"fence.1.port\":[\"1\",\"2\"]}}]",
	  "[{\"set\":{\"fence.1.passwd\":[null,\"(hidden)\"],\"fence.1.port\":[\"1\",\"2\"]}}]" },
	{ "{\"cmd\":\"clnode set -p fence.1.ip=a -p fence.1.passwd=x y\"}", "{\"cmd\":\"clnode set -p fence.1.ip=a -p fence.1.passwd=(hidden)\"}" },
	{ "{\"cmd\":\"clnode set -p fence.1.ip=a,fence.1.passwd=x\"}", "{\"cmd\":\"clnode set -p fence.1.ip=a,fence.1.passwd=(hidden)\"}" },
	{ "{\"cmd\":\"clnode set -p fence.1.passwd_file=/a n\",\"token\":7}", "{\"cmd\":\"clnode set -p fence.1.passwd_file=/a n\",\"token\":7}" },
};

static void test_hide(void **state)
{
	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(replies); i++) {
		json_t *o = json_loads(replies[i].in, 0, NULL);

		assert_non_null(o);
		secret_hide(o);
		_cleanup_free_ char *out = ju_dump(o);

		assert_string_equal(out, replies[i].out);
		json_decref(o);
	}
}

static const struct { const char *request, *cure; } requests[] = {
	{ "{\"op\":\"node_set\",\"props\":{\"fence.1.passwd\":\"x\"}}", "set fence.1.passwd_file=FILE" },
	{ "{\"table\":\"infrastructure\",\"data\":{\"cluster.nodes.1.fence.1.passwd\":\"x\"}}", "set cluster.nodes.1.fence.1.passwd_file=FILE" },
	{ "{\"op\":\"quorum_add\",\"props\":{\"chap_password\":\"x\"}}", "set secret_file=FILE" },
	{ "{\"op\":\"node_set\",\"props\":{\"fence.1.passwd\":\"\"}}", NULL },
	{ "{\"table\":\"infrastructure\",\"data\":{\"cluster.nodes.1.fence.1.passwd\":\"(hidden)\"}}", NULL },
	{ "{\"op\":\"node_set\",\"props\":{\"fence.1.passwd_file\":\"/x\"},\"nodes\":[\"a\"],\"n\":1}", NULL },
};

static void test_refuse(void **state)
{
	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(requests); i++) {
		json_t *o = json_loads(requests[i].request, 0, NULL);
		struct err err = { 0 };

		assert_non_null(o);
		assert_int_equal(secret_refuse(o, &err), requests[i].cure ? -EPERM : 0);
		if (requests[i].cure && !strstr(err.text, requests[i].cure))
			fail_msg("row %zu: %s", i, err.text);
		json_decref(o);
	}
}

static void test_files(void **state)
{
	char path[] = "/tmp/test-secret-XXXXXX";
	int fd = mkstemp(path);
	char *line = NULL;
	struct err err;

	(void)state;
	assert_true(fd >= 0);
	assert_int_equal(secret_file_read(path, &line, &err), -EINVAL);         /* empty */
	assert_int_equal(write(fd, "hunter2\r\nrest\n", 14), 14);
	close(fd);
	assert_int_equal(secret_file_read(path, &line, &err), 0);
	assert_string_equal(line, "hunter2");
	free(line);
	line = NULL;
	assert_int_equal(chmod(path, 0640), 0);
	assert_int_equal(secret_file_read(path, &line, &err), -EPERM);
	assert_non_null(strstr(err.text, "mode 0600"));
	unlink(path);
	assert_int_equal(secret_file_read(path, &line, &err), -ENOENT);
	assert_int_equal(mkfifo(path, 0600), 0);
	assert_int_equal(secret_file_read(path, &line, &err), -EINVAL);         /* does not wait for a writer */
	unlink(path);
	assert_null(line);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_names), cmocka_unit_test(test_hide), cmocka_unit_test(test_refuse), cmocka_unit_test(test_files),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
