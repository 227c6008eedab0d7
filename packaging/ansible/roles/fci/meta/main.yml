galaxy_info:
  description: Installs FCI, forms its cluster and applies group files
  min_ansible_version: "2.14"
dependencies: []
