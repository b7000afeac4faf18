# A description may use the types of those before it.
descriptions = []
outputs = []
foreach name : ['Cluster', 'Pmf', 'Manager']
  descriptions += files(meson.project_source_root() / 'docs/api/org.parhelion.' + name + '.varlink')
  outputs += [name.to_lower() + '.h', name.to_lower() + '.c']
endforeach
foreach name : ['events', 'effects', 'daemons', 'journal', 'forecast', 'commands', 'install', 'operations']
  descriptions += files(name + '.varlink')
  outputs += [name + '.h', name + '.c']
endforeach
# These are in the folders of their subjects.
foreach name, folder : {'web': 'observe/web', 'backups': 'databases/backups', 'pooler': 'databases/engines/postgresql',
                        'pgbackrest': 'databases/engines/postgresql'}
  descriptions += files(meson.project_source_root() / 'src' / folder / name + '.varlink')
  outputs += [name + '.h', name + '.c']
endforeach
shapes = custom_target('shapes', input: descriptions, output: outputs,
  command: [find_program(meson.project_source_root() / 'tools/shapes.py'), '@OUTDIR@', '@INPUT@'])
shape_headers = []
foreach i : range(0, outputs.length(), 2)
  shape_headers += shapes[i]
endforeach
