# Builds the binaries, archives and packages of a release. deploy/package/release.sh sets the variables and builds the rest.
version: 2
project_name: wedsync
dist: bin/goreleaser

builds:
  - &program
    id: wedsync
    main: ./cmd/wedsync
    targets: [linux_amd64, linux_arm64, darwin_amd64, darwin_arm64]
    env: [CGO_ENABLED=0]
    flags: [-trimpath, -buildvcs=false, -pgo=deploy/package/cpu.pprof] # "make profile" renews the profile
    ldflags:
      - -s -w
      - -X github.com/wedsync/wedsync/cmd/wedsync/node.release={{ .Env.VERSION }}
      - -X github.com/wedsync/wedsync/cmd/wedsync/node.revision={{ .FullCommit }}
      - -X github.com/wedsync/wedsync/cmd/wedsync/node.committed={{ .Env.COMMITTED }}
    mod_timestamp: '{{ .CommitTimestamp }}'
  - <<: *program
    id: image # needs no C library
    targets: [linux_amd64, linux_arm64]
    tags: [static]

archives:
  - ids: [wedsync]
    name_template: 'wedsync_{{ .Version }}_{{ .Os }}_{{ .Arch }}'
    wrap_in_directory: true
    builds_info: { owner: root, group: root, mode: 0755, mtime: '{{ .CommitDate }}' }
    files:
      - { src: '{CHANGELOG.md,LICENSE,README.md,SECURITY.md}', info: &file { owner: root, group: root, mode: 0644, mtime: '{{ .CommitDate }}' } }
      - { src: '{{ .Env.DOCS }}', dst: docs, info: *file }
      - { src: cmd/wedsync/wedsync.example.yaml, strip_parent: true, info: *file }

nfpms:
  - ids: [wedsync]
    formats: [deb, rpm]
    file_name_template: '{{ .ConventionalFileName }}'
    section: net
    maintainer: The wedsync authors <maintainers@wedsync.invalid>
    description: |
      Actor runtime that delivers wedding events to vendor systems
      wedsync connects the WebSocket channels of a wedding-planning product to vendor
      systems. Couples get live updates, and vendors get webhooks and API calls.
    license: Apache-2.0
    mtime: '{{ .CommitDate }}'
    contents:
      - { src: deploy/package/wedsync.yaml, dst: /etc/wedsync/wedsync.yaml, type: config|noreplace, file_info: &plain { mode: 0644 } }
      - { src: deploy/package/wedsync.service, dst: /usr/lib/systemd/system/wedsync.service, file_info: *plain }
      - { src: '{{ .Env.WORK }}/man', dst: /usr/share/man/man1, type: tree }
      - { src: cmd/wedsync/completion/wedsync.bash, dst: /usr/share/bash-completion/completions/wedsync, file_info: *plain }
      - { src: cmd/wedsync/completion/wedsync.zsh, dst: /usr/share/zsh/vendor-completions/_wedsync, file_info: *plain, packager: deb }
      - { src: cmd/wedsync/completion/wedsync.zsh, dst: /usr/share/zsh/site-functions/_wedsync, file_info: *plain, packager: rpm }
      - { src: cmd/wedsync/completion/wedsync.fish, dst: /usr/share/fish/vendor_completions.d/wedsync.fish, file_info: *plain }
      - { src: LICENSE, dst: /usr/share/doc/wedsync/copyright, file_info: *plain }
      - { src: CHANGELOG.md, dst: /usr/share/doc/wedsync/CHANGELOG.md, file_info: *plain }
      - { src: cmd/wedsync/wedsync.example.yaml, dst: /usr/share/doc/wedsync/wedsync.example.yaml, file_info: *plain }
      - { src: '{{ .Env.DOCS }}', dst: /usr/share/doc/wedsync/docs, type: tree }
    scripts:
      postinstall: deploy/package/postinstall.sh
      preremove: deploy/package/preremove.sh
      postremove: deploy/package/postremove.sh
    overrides:
      deb: { dependencies: [ca-certificates, passwd] }
      rpm: { dependencies: [ca-certificates, shadow-utils] }
    rpm: { buildhost: localhost }

checksum: { disable: true } # release.sh computes checksums last, so that they include the image
changelog: { disable: true }
release: { disable: true } # releases are published by hand or by a workflow
