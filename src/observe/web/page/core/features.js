// The rows of src/base/features.inc that the page asks for. A test compares the levels.
const LEVELS = { MEMBER_PROBE: 3 };

export const levelHas = (level, feature) => level >= LEVELS[feature];
