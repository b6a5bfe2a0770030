# What people install. It makes the archives for Linux, macOS and Windows, and the Debian packages, in dist/:
#
#	goreleaser release --snapshot --clean
version: 2
project_name: ramaworkshop
before:
  hooks:
    - packaging/extras
builds:
  # With ONLY_HERE=1 only the package for this machine's kind is built, which is enough to try it.
  - &program
    id: here
    main: ./cmd/ramaworkshop
    env: [CGO_ENABLED=0]
    flags: [-trimpath]
    ldflags: [-s -w]
    mod_timestamp: "{{ .CommitTimestamp }}"
    targets: [linux_amd64]
  - <<: *program
    id: elsewhere
    skip: '{{ isEnvSet "ONLY_HERE" }}'
    targets: [linux_arm64, darwin_amd64, darwin_arm64, windows_amd64]
archives:
  - formats: [tar.gz]
    format_overrides:
      - goos: windows
        formats: [zip]
    wrap_in_directory: true
    files: [README.md, CHANGELOG.md, LICENSE, "docs/**.{md,svg,png}", "packaging/made/{completions,copyright,library}"]
nfpms:
  - formats: [deb]
    # The project has no mailbox. Debian requires an address, and .invalid is reserved.
    maintainer: The authors of ramaworkshop <noreply@ramaworkshop.invalid>
    license: Apache-2.0
    section: devel
    description: |-
      workshop in the terminal that teaches Rama by letting people run it
      Lessons in the terminal, exercises in your editor, graded when you save, on a real engine. The same program runs
      nodes of a cluster, as the service ramaworkshop, which does not start by itself.
    dependencies: [passwd, init-system-helpers] # groupadd and deb-systemd-invoke, for the scripts
    suggests: [golang-go]
    scripts:
      postinstall: packaging/debian/postinst
      preremove: packaging/debian/prerm
      postremove: packaging/debian/postrm
    contents:
      - src: packaging/ramaworkshop.service
        dst: /usr/lib/systemd/system/ramaworkshop.service
      - src: packaging/node.conf
        dst: /etc/ramaworkshop/node.conf
        type: config|noreplace
      - src: packaging/made/completions/bash
        dst: /usr/share/bash-completion/completions/ramaworkshop
      - src: packaging/made/completions/zsh
        dst: /usr/share/zsh/vendor-completions/_ramaworkshop
      - src: packaging/made/completions/fish
        dst: /usr/share/fish/vendor_completions.d/ramaworkshop.fish
      - src: packaging/made/doc
        dst: /usr/share/doc/ramaworkshop
        type: tree
      - src: packaging/made/library
        dst: /usr/share/ramaworkshop/library
        type: tree
      - src: packaging/made/copyright
        dst: /usr/share/doc/ramaworkshop/copyright
release:
  github: {owner: ramaworkshop, name: ramaworkshop}
  draft: true # the release workflow publishes it after trying the archives
  replace_existing_draft: true # after a failed run, the workflow could otherwise publish the old draft
  prerelease: auto
changelog:
  disable: true # without a previous tag, it would list every commit
checksum:
  name_template: SHA256SUMS
snapshot:
  version_template: "{{ incpatch .Version }}-{{ .ShortCommit }}"
