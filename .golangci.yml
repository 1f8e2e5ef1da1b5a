# The linters of .ci/lint. The standard ones are errcheck, govet, ineffassign, staticcheck and unused.
version: "2"
linters:
  enable: [lll]
  settings:
    lll:
      line-length: 150
      tab-width: 4
  exclusions:
    presets: [std-error-handling] # errors of Close, Flush and printing
formatters:
  enable: [gofmt]
issues:
  max-issues-per-linter: 0
  max-same-issues: 0
