# make            compiles the agent; needs only the installed headers and libraries
# make install    copies it to the paths in SAMPLE.postgresql; run it on each node.  It does not register the type.
CLUSTER = /usr/cluster
DIR     = /opt/SAMPLEpostgresql2
CC      = cc
CFLAGS  = -O2 -Wall -Wextra -std=gnu17 -D_GNU_SOURCE
SOURCES = main.c agent.c server.c monitor.c validate.c
NAMES   = svc_start svc_stop validate update monitor_start monitor_stop monitor_check probe action

all: postgresql

postgresql: $(SOURCES) agent.h
	@$(CC) $(CFLAGS) -I$(CLUSTER)/include -o $@ $(SOURCES) -L$(CLUSTER)/lib -Wl,-rpath,$(CLUSTER)/lib -lscha

install: all
	install -d $(DESTDIR)$(DIR)/bin $(DESTDIR)$(DIR)/etc
	install -m 755 postgresql $(DESTDIR)$(DIR)/bin
	for name in $(NAMES); do ln -sf postgresql $(DESTDIR)$(DIR)/bin/postgresql_$$name; done
	install -m 644 SAMPLE.postgresql $(DESTDIR)$(DIR)/etc

clean:
	rm -f postgresql

.PHONY: all install clean
