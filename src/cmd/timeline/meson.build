command_sources += files(
  'timeline.c',
  'timeline_interruptions.c',
  'timeline_states.c',
  'timeline_story.c',
)
