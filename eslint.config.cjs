// contrib/lint installs ESLint and these modules.
const js = require('@eslint/js');
const globals = require('globals');

module.exports = [
	js.configs.recommended,
	// ({ a, ...rest }) names a in order to leave it out of rest.
	{ rules: { 'no-unused-vars': ['error', { ignoreRestSiblings: true }] } },
	{ files: ['src/console/**/*.js'], languageOptions: { globals: globals.browser } },
	{ files: ['**/*.mjs'], languageOptions: { globals: globals.nodeBuiltin } },
];
