/**
 * Creates an element. String children are inserted as text and never parsed as HTML, so user input cannot inject markup.
 * Properties whose names start with "on" are added as event listeners. Names that contain a dash, and "role", are set
 * as attributes.
 */
export function el(tag, properties = {}, ...children) {
	const element = document.createElement(tag);
	for (const [name, value] of Object.entries(properties)) {
		if (name.startsWith('on')) {
			element.addEventListener(name.slice(2), value);
		}
		else if (name.includes('-') || name === 'role') {
			element.setAttribute(name, value);
		}
		else {
			element[name] = value;
		}
	}
	element.append(...children.filter((child) => child !== null && child !== undefined));
	return element;
}

const SVG = 'http://www.w3.org/2000/svg';

/** Creates an icon that refers to one of the SVG symbols defined at the end of the HTML page. */
export function icon(name) {
	const svg = document.createElementNS(SVG, 'svg');
	svg.setAttribute('class', 'icon');
	svg.setAttribute('aria-hidden', 'true');
	const use = document.createElementNS(SVG, 'use');
	use.setAttribute('href', `#icon-${name}`);
	svg.append(use);
	return svg;
}

/** Creates a button that shows only an icon. The label is used for screen readers and as the tooltip. */
export function iconButton(name, label, onclick, properties = {}) {
	return el('button', { type: 'button', className: 'icon-button', title: label, 'aria-label': label, onclick, ...properties },
		icon(name));
}

/**
 * Updates the parent so that it contains exactly the given children, in order. Only misplaced children are moved,
 * so a text field that is being edited keeps its cursor position.
 */
export function arrange(parent, children) {
	const focused = document.activeElement;
	for (const child of [...parent.children]) {
		if (!children.includes(child)) {
			child.remove();
		}
	}
	children.forEach((child, index) => {
		if (parent.children[index] !== child) {
			parent.insertBefore(child, parent.children[index] ?? null);
		}
	});
	if (focused !== document.activeElement && focused?.isConnected) {
		focused.focus({ preventScroll: true });
	}
}

/**
 * Moves the focus to the fallback if the element that had the focus has been removed or hidden. The browser would move
 * it to the start of the page.
 */
export function rescueFocus(previous, fallback = document.querySelector('main')) {
	if ([previous, document.body].includes(document.activeElement) && !previous.checkVisibility({ visibilityProperty: true })) {
		fallback.focus({ preventScroll: true });
	}
}

/**
 * Makes a double click on a button count as one click. The second click would repeat the action, or press the button
 * that has appeared in its place, such as Cancel after Run.
 */
export function ignoreDoubleClicks() {
	addEventListener('click', (event) => {
		if (event.detail > 1 && event.target.closest('button')) {
			event.preventDefault();
			event.stopPropagation();
		}
	}, { capture: true });
}
