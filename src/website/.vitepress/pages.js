// Adapts the repository's Markdown files, which are written for GitHub, to VitePress.
import fs from 'node:fs';
import { posix as path } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('../../../', import.meta.url));

const filesIn = (directory, extension) =>
	fs.readdirSync(root + directory).filter((name) => name.endsWith(extension)).map((name) => path.join(directory, name));

const pages = ['.', 'docs', 'examples', 'benchmarks', 'sample-app'].flatMap((directory) => filesIn(directory, '.md'));

const sitePath = (file) => file.replace(/README\.md$/, 'index.md');

/** Copies the pages below this package, because VitePress looks for node_modules in the parent directories of each page. */
export function copyPages(directory) {
	fs.rmSync(directory, { recursive: true, force: true });
	for (const file of [...pages, ...filesIn('docs', '.png')]) {
		fs.cpSync(root + file, path.join(directory, sitePath(file)));
	}
}

/** Returns one group for each section of the documentation index, with the link that starts each list item. */
export function sidebar() {
	return fs.readFileSync(root + 'docs/README.md', 'utf8').split(/^## /m).slice(1).map((section) => ({
		text: section.match(/.*/)[0],
		collapsed: false,
		items: [...section.matchAll(/^\* \[(.+?)]\((.+?)\)/gm)]
			.map(([, text, link]) => ({ text, link: sitePath(path.join('/docs', link)) })),
	}));
}

/** Returns the anchor that GitHub generates for a heading, so that the same links work in both places. */
export const slugify = (heading) => heading.toLowerCase().replace(/[^\w -]/g, '').replaceAll(' ', '-');

/** Rewrites and checks relative links. VitePress itself checks neither sections nor files that are not pages. */
export function links(sourceUrl) {
	const dead = new Set();
	const sectionLinks = [];

	function rewrite(href, page) {
		if (/^[a-z]+:/.test(href)) {
			return href;
		}
		const [file, section] = decodeURI(href).split('#');
		const target = file ? path.join(path.dirname(page), file) : page;
		const hash = section ? '#' + section : '';
		const description = `${page}: ${href}`;
		if (pages.includes(target)) {
			if (section) {
				sectionLinks.push({ target, section, description });
			}
			return '/' + sitePath(target) + hash;
		}
		if (target.startsWith('..') || !fs.existsSync(root + target)) {
			dead.add(description);
		}
		return `${sourceUrl}/${target}${hash}`;
	}

	return {
		rule({ tokens, env }) {
			const page = pages.find((file) => sitePath(file) === env.relativePath);
			tokens.flatMap((token) => token.children ?? [])
				.filter((token) => token.type === 'link_open')
				.forEach((token) => token.attrSet('href', rewrite(token.attrGet('href'), page)));
		},

		check({ outDir }) {
			for (const { target, section, description } of sectionLinks) {
				const html = fs.readFileSync(path.join(outDir, sitePath(target).replace(/md$/, 'html')), 'utf8');
				if (!html.includes(` id="${section}"`)) {
					dead.add(description);
				}
			}
			if (dead.size > 0) {
				throw new Error(`The following links point to a file or section that does not exist:\n${[...dead].join('\n')}`);
			}
		},
	};
}
