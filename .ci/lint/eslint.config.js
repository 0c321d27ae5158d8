// ESLint's recommended rules. Resources of the jars run in a browser, all other files in Node.js.
'use strict';
const js = require('@eslint/js');
const globals = require('globals');

const BROWSER = ['*/src/main/resources/**'];

module.exports = [
  js.configs.recommended,
  { files: BROWSER.map((path) => `${path}/*.js`), languageOptions: { globals: globals.browser } },
  { ignores: BROWSER, languageOptions: { globals: globals.node } },
];
