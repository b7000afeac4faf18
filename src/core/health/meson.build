health = static_library('health', 'fm_action.c', 'health.c', 'policy.c', 'schedule.c', 'storage_wait.c',
  include_directories: inc, pic: true)
health_dep = declare_dependency(link_with: health)
