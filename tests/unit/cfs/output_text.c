#include "output_text.h"

#include "base/buf.h"

struct cfs_message last_message;
uint64_t last_tag, last_id;

const char *output_text(struct cfs_output *out)
{
	static struct buf text;

	buf_done(&text);
	buf_puts(&text, "");
	for (size_t i = 0; i < out->n; i++) {
		const struct cfs_item *item = &out->item[i];
		const struct cfs_message *m = &item->message;

		buf_puts(&text, i ? "; " : "");
		if (item->to == CFS_TO_NODE)
			buf_printf(&text, "node%u", item->node);
		else
			buf_puts(&text, (const char *[]){ "server", "", "disk", "kernel" }[item->to]);
		buf_printf(&text, " %s", cfs_kind_names[m->kind]);
		if (m->error || m->file[0])
			buf_printf(&text, " %ld", m->error ? (long)m->error : (long)m->file[0]);
		if (item->to == CFS_TO_DISK || item->to == CFS_TO_KERNEL)
			last_tag = item->tag;
		last_id = m->id;
		last_message = *m;
		last_message.bytes = last_message.detail = NULL;
	}
	cfs_output_done(out);
	return text.s;
}
