# Publishes the page that explores the bugs: a single file, see mc explore --help.
name: site
on:
  push:
    branches: [main]
permissions:
  contents: read
  pages: write
  id-token: write
concurrency: site
jobs:
  publish:
    runs-on: ubuntu-latest
    environment:
      name: github-pages
      url: ${{ steps.deploy.outputs.page_url }}
    steps:
    - uses: actions/checkout@v7
    - uses: actions/setup-go@v7
      with:
        go-version: 1.26.x
        check-latest: true
    - run: mkdir site && go run ./cmd/mc explore --out site/index.html
    - run: cp LICENSE site/LICENSE.txt && .ci/licenses >site/THIRD-PARTY-LICENSES.txt
    - uses: actions/upload-pages-artifact@v5
      with:
        path: site
    - id: deploy
      uses: actions/deploy-pages@v5
