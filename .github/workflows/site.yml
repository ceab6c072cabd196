# Publishes the documentation. In the repository's settings, select "GitHub Actions" as the source of GitHub Pages.
name: Site

on:
  push:
    branches: [main]
  workflow_dispatch:

concurrency:
  group: site

jobs:
  # This job runs code from npm, so it has no permission to write.
  build:
    runs-on: ubuntu-latest
    timeout-minutes: 10
    permissions:
      contents: read
      pages: read
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - id: pages
        uses: actions/configure-pages@v5
      - run: .ci/site
        env:
          SITE_REPOSITORY_URL: ${{ github.server_url }}/${{ github.repository }}
          SITE_REVISION: ${{ github.sha }}
          SITE_BASE: ${{ steps.pages.outputs.base_path }}/
      - uses: actions/upload-pages-artifact@v4
        with:
          path: src/website/target/site

  publish:
    needs: build
    runs-on: ubuntu-latest
    timeout-minutes: 10
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deployment.outputs.page_url }}
    steps:
      - id: deployment
        uses: actions/deploy-pages@v4
