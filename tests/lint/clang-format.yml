# The layout of new files.  The .clang-format at the top of the tree describes the older ones.
BasedOnStyle: LLVM
IndentWidth: 8
TabWidth: 8
UseTab: Always
ColumnLimit: 110
BreakBeforeBraces: Linux
AllowShortFunctionsOnASingleLine: Inline
AllowShortIfStatementsOnASingleLine: Never
AllowShortLoopsOnASingleLine: false
IndentCaseLabels: false
AlignEscapedNewlines: Left
AlignConsecutiveMacros: true
SpaceAfterCStyleCast: false
SortIncludes: true
PointerAlignment: Right
ContinuationIndentWidth: 8
AlignAfterOpenBracket: Align
ForEachMacros: [json_array_foreach, json_object_foreach, json_object_foreach_safe, CIB_EACH, FOR_EACH, FOR_EACH_CHILD,
  FOR_EACH_DEVICE, FOR_EACH_DEVICE_IN, FOR_EACH_FIELD, FOR_EACH_GUEST, FOR_ALL, FOR_EACH_NODE, FOR_EACH_PROGRAM,
  FOR_EACH_READ, FOR_EACH_TARGET, FOR_EACH_UP, FOR_LINES, FOR_NAMES, FOR_WORDS]
SpaceBeforeParens: ControlStatementsExceptControlMacros
Cpp11BracedListStyle: false
