discoveryTests:
- inputPath: testdata/archive.yaml
  result:
  - name: backup
    displayName: Keep the present state under a name
    iconClass: fa fa-fw fa-bookmark
    params:
    - name: name
actionTests:
- action: backup
  inputPath: testdata/archive.yaml
  expectedOutputPath: testdata/backup.yaml
  parameters:
    name: before-upgrade
