/* Cuts the input of a fuzz target into values.  Past its end, the input reads as zeros. */
#pragma once
#include "base/macros.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

struct input {
	const uint8_t *data;
	size_t size;
};

/* Fills all of `ret`.  Returns how many bytes came from the input. */
static inline size_t input_take(struct input *in, void *ret, size_t size)
{
	size_t n = MIN(size, in->size);

	memset(ret, 0, size);
	if (n) {
		memcpy(ret, in->data, n);
		in->data += n;
		in->size -= n;
	}
	return n;
}

/* Takes the text up to the next NUL, and that NUL.  Caller frees. */
static inline char *input_take_text(struct input *in)
{
	size_t size = (in->size ? strnlen((const char *)in->data, in->size) : 0) + 1;
	char *text = xcalloc(1, size);

	(void)input_take(in, text, size);
	return text;
}
