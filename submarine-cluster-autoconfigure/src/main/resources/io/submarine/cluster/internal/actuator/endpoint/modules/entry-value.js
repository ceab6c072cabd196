/** Converts between the bytes of a stored value, which are passed around as Base64, and the text that the user sees. */

import { isPresent } from './dom.js';

/**
 * @typedef {object} Representation
 * @property {'JSON' | 'Text' | 'Base64'} format
 * @property {string} content
 * @property {boolean} [compact] whether the JSON is stored without white space, and is indented only for display
 * @property {boolean} [crlf] whether the stored lines end with CR LF, which a <textarea> would replace with LF
 */

/** Indents or compacts valid JSON by changing only its whitespace. Parsing and serializing the JSON would round large numbers. */
function layOutJson(json, indented) {
	let depth = 0;
	const line = () => (indented ? `\n${'  '.repeat(Math.min(depth, 20))}` : '');
	return json.replace(/"(?:[^"\\]|\\.)*"|\{\s*}|\[\s*]|[{}[\],:]|\s+/g, (token) => {
		switch (token) {
			case '{': case '[': depth++; return token + line();
			case '}': case ']': depth--; return line() + token;
			case ',': return token + line();
			case ':': return indented ? ': ' : token;
			default: return token.startsWith('"') ? token : token.replace(/\s/g, '');
		}
	});
}

function isJson(value) {
	try {
		JSON.parse(value);
		return true;
	}
	catch {
		return false;
	}
}

const base64 = (value) => btoa(Array.from(new TextEncoder().encode(value), (byte) => String.fromCharCode(byte)).join(''));

/**
 * Returns the bytes of an entry, or undefined if values are hidden.
 * @param {{ value?: string, valueBase64?: string }} entry
 */
export const storedBytes = ({ value, valueBase64 }) => (isPresent(value) ? base64(value) : valueBase64 ?? undefined);

function decodeText(encoded) {
	try {
		return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(Uint8Array.from(atob(encoded), (character) => character.charCodeAt(0)));
	}
	catch {
		return undefined;
	}
}

/**
 * Returns a representation from which bytesOf() restores exactly the same bytes.
 * @param {string} encoded
 * @returns {Representation}
 */
export function represent(encoded) {
	const value = decodeText(encoded);
	const crlf = Boolean(value?.includes('\r'));
	if (value === undefined || (crlf && /\r(?!\n)|(?<!\r)\n/.test(value))) {
		return { format: 'Base64', content: encoded };
	}
	// The endpoint refuses the JSON value null, so that word is edited as text.
	const json = isJson(value) && value.trim() !== 'null';
	const compact = json && layOutJson(value, false) === value;
	return { format: json ? 'JSON' : 'Text', content: compact ? layOutJson(value, true) : value.replaceAll('\r', ''), compact, crlf };
}

/**
 * Returns the text that is stored for JSON or plain text.
 * @param {Representation} representation
 */
export const textOf = ({ format, content, compact, crlf }) => (format === 'JSON' && compact && isJson(content) ? layOutJson(content, false)
	: crlf ? content.replaceAll('\n', '\r\n') : content);

/**
 * Returns the bytes that a representation stands for, or throws if its content is invalid.
 * @param {Representation} representation
 */
export function bytesOf(representation) {
	if (!representation.content.isWellFormed()) {
		throw new Error('The value is not valid Unicode because it contains an unpaired surrogate.');
	}
	try {
		return representation.format === 'Base64' ? btoa(atob(representation.content)) : base64(textOf(representation));
	}
	catch {
		throw new Error('The value is not valid Base64.');
	}
}

/**
 * Returns the same value in another format, or throws if that format cannot express the value.
 * @param {Representation} representation
 * @param {Representation['format']} format
 * @returns {Representation}
 */
export function convert(representation, format) {
	if (format === 'Base64') {
		return { format, content: bytesOf(representation) };
	}
	const source = representation.format === 'Base64' ? represent(bytesOf(representation)) : representation;
	if (source.format === 'Base64') {
		throw new Error('The value cannot be edited as text, because it is binary or has mixed line endings.');
	}
	// The indentation of compact JSON is not part of the value.
	return { ...source, format, content: source.format === 'JSON' && source.compact && format === 'Text' ? textOf(source) : source.content };
}
