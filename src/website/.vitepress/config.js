// Run .ci/site to build the site. That script also describes the environment variables.
import { defineConfig } from 'vitepress';
import { copyPages, links, sidebar, slugify } from './pages.js';

const { SITE_REPOSITORY_URL: repository, SITE_REVISION: revision = 'main', SITE_BASE: base = '/' } = process.env;
if (!repository) {
	throw new Error('The links to source files cannot be created because SITE_REPOSITORY_URL is not set. Build the site with .ci/site.');
}
const relativeLinks = links(`${repository}/blob/${revision}`);
const srcDir = 'target/pages';
copyPages(srcDir);

export default defineConfig({
	title: 'Submarine Cluster',
	description: 'Run a Spring Boot application on several instances, with shared logins, jobs, locks and messages.',
	base,
	srcDir,
	outDir: 'target/site',
	cacheDir: 'target/cache',
	head: [['link', { rel: 'icon', href: 'data:,' }]],
	buildEnd: relativeLinks.check,
	markdown: {
		anchor: { slugify },
		// GitHub treats text in braces as text, and not as HTML attributes.
		attrs: { disable: true },
		config(markdown) {
			markdown.core.ruler.after('inline', 'relative-links', relativeLinks.rule);
			// The pages indent shell commands, but VitePress styles only fenced code blocks.
			markdown.core.ruler.push('commands', ({ tokens }) => tokens
				.filter((token) => token.type === 'code_block')
				.forEach((token) => Object.assign(token, { type: 'fence', info: 'sh' })));
			const fence = markdown.renderer.rules.fence;
			markdown.renderer.rules.fence = (tokens, index, ...rest) => (tokens[index].info === 'mermaid')
				? `<Diagram source="${markdown.utils.escapeHtml(tokens[index].content)}" />`
				: fence(tokens, index, ...rest);
		},
	},
	themeConfig: {
		nav: [
			{ text: 'Getting started', link: '/docs/getting-started' },
			{ text: 'All guides', link: '/docs/' },
			{ text: 'Changelog', link: '/CHANGELOG' },
		],
		sidebar: sidebar(),
		outline: [2, 3],
		search: { provider: 'local' },
		socialLinks: [{ icon: 'github', link: repository }],
	},
});
