# tools/site/build sets the folders, and hooks.py takes the navigation from docs/README.md.
site_name: Heartwood
docs_dir: !ENV HEARTWOOD_SITE_SOURCE
strict: true
use_directory_urls: false
theme:
  name: mkdocs
  custom_dir: theme
  nav_style: dark
  navigation_depth: 3
  # It would come from a CDN, and the site must work without a network.
  highlightjs: false
extra_css: [css/manual.css]
plugins:
  - search:
      min_search_length: 2
      separator: '[\s\-,()\[\]"/=|]+'
hooks: [hooks.py, entries.py, tables.py]
markdown_extensions:
  - pymdownx.superfences
  - toc:
      permalink: true
