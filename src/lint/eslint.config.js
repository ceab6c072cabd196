// .ci/run calls ESLint in the root of the repository, so the patterns are relative to that directory.
import js from '@eslint/js';
import html from 'eslint-plugin-html';
import globals from 'globals';
import vue from 'vue-eslint-parser';

const nodeScripts = ['src/lint/*.js', 'src/website/.vitepress/*.js'];

export default [
	js.configs.recommended,
	{ files: nodeScripts, languageOptions: { globals: globals.node } },
	{ ignores: nodeScripts, languageOptions: { globals: globals.browser } },
	{ files: ['**/*.html'], plugins: { html } },
	{ files: ['**/*.vue'], languageOptions: { parser: vue, globals: globals.vue } },
];
