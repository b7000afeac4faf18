#include "service/service.h"

int main(int argc, char **argv)
{
	static const struct method_row tools[] = { { "service_output", service_output },
						   { "service_reload", service_reload } };

	if (streq(basename(argv[0]), "service_exec"))
		return service_exec(argc, argv);
	return method_main(argc, argv, tools, ARRAY_SIZE(tools));
}
