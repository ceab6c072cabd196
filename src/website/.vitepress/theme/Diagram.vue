<script>
import mermaidUrl from '@mermaid-js/tiny/dist/mermaid.tiny.js?url';

let loading;
let diagrams = 0;

// Mermaid is large, so only the pages with a diagram load it.
const loadMermaid = () => loading ??= new Promise((onload, onerror) =>
	document.head.append(Object.assign(document.createElement('script'), { src: mermaidUrl, onload, onerror })));
</script>

<script setup>
import { useData } from 'vitepress';
import { onMounted, ref, watch } from 'vue';

const props = defineProps({ source: String });
const { isDark } = useData();
const svg = ref();

async function render() {
	await loadMermaid();
	window.mermaid.initialize({ startOnLoad: false, theme: isDark.value ? 'dark' : 'neutral' });
	svg.value = (await window.mermaid.render(`diagram-${diagrams++}`, props.source)).svg;
}

onMounted(render);
watch(isDark, render);
</script>

<template>
	<div v-if="svg" class="diagram" v-html="svg" />
	<pre v-else class="diagram">{{ source }}</pre>
</template>

<style>
/* On a phone, a diagram scrolls instead of shrinking until it is unreadable. */
.diagram { overflow-x: auto; }
.diagram svg { min-width: 640px; }
/* Mermaid measures its labels without the theme's line height. */
.vp-doc .diagram p { line-height: inherit; }
</style>
