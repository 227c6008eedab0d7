site_name: FCI
docs_dir: ../../docs
site_dir: ../../target/site
# The packages' copy is opened from the disk, where a directory has no index.
use_directory_urls: false
strict: true
theme: {name: null, custom_dir: theme}
plugins: []
# Otherwise every numbered list starts at 1, and references to its steps are wrong.
markdown_extensions: [sane_lists]
hooks: [site_hooks.py]
nav:
  - Start:
      - Overview: index.md
      - Tutorial: tutorial.md
      - Coming from other products: coming-from.md
  - Concepts:
      - Terms and components: concepts.md
      - Placement: placement.md
      - Five kinds of checks: checks.md
      - Limitations: limitations.md
  - Set up:
      - Installation: installation.md
      - Node configuration: configuration.md
      - Members: membership.md
      - Certificates: certificates.md
      - Security and secrets: security.md
      - Networking: networking.md
      - DNS names: names.md
      - Fencing: fencing.md
      - Before production: before-production.md
  - Run services:
      - Groups and resources: resources.md
      - Group files: group-files.md
      - Requirements: requirements.md
      - File systems: file-systems.md
      - Replicated data: replication.md
  - Operate:
      - Daily work: operations.md
      - Health: health.md
      - Dashboard: dashboard.md
      - Metrics and alerts: metrics.md
      - Notifications: notifications.md
      - Validation: validate.md
      - Backup and recovery: backup.md
      - Upgrading: upgrade.md
      - Older clusters: older-clusters.md
      - Troubleshooting: troubleshooting.md
  - Guides:
      - Replace keepalived: guide-keepalived.md
      - PostgreSQL on plain machines: guide-replicated-postgresql.md
      - Leave Patroni: guide-patroni.md
      - Replicated PostgreSQL: postgresql.md
      - PostgreSQL access: postgresql-access.md
      - PostgreSQL procedures: postgresql-procedures.md
      - PostgreSQL on shared storage: guide-postgresql.md
      - A container: guide-container.md
      - An NFS server: guide-nfs.md
      - Routed networks and clouds: guide-routed-networks.md
      - Ansible: guide-ansible.md
      - A watchdog: guide-watchdog.md
      - Upgrading a service: guide-package-upgrade.md
      - Patching and rebooting: guide-patching.md
  - Develop:
      - Local cluster: local-cluster.md
      - Dependencies: java-dependencies.md
      - Client: java-client.md
      - gRPC channels: grpc-channels.md
      - Test kit: testkit.md
  - Reference:
      - Commands: commands.md
      - Exit codes and formats: cli.md
      - Group fields: group-fields.md
      - Events: events.md
      - Limits: limits.md
      - API: api.md
      - HTTP port: http.md
      - Lease file: lease-file.md
      - Containment: containment.md
      - keepalived import: keepalived-import.md
  - Internals:
      - Architecture: ARCHITECTURE.md
      - Split-brain prevention: ownership.md
      - Raft log: raft-log.md
      - Design decisions: decisions.md
      - Performance: performance.md
      - Contributing: contributing.md
  - Changelog: changelog.md
