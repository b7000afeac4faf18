/* Between its two start methods an address is plumbed, so that other resources can bind it; likewise between
 * its stop methods.  Where none could, the shipped types do both steps in one process.  Private to
 * src/core/rgm. */
#pragma once
#include "core/rgm/model.h"

#define BOTH_STEPS "Both_steps=TRUE" /* after -x: tells Start or Stop so */

bool rs_skips_prenet_start(const struct rgm_rs *rs);
bool rs_skips_postnet_stop(const struct rgm_rs *rs); /* ask when its Stop is launched */
bool rs_is_shipped_address(const struct rgm_rs *rs);
