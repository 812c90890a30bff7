// A map that shows and sets one position. It has the tiles of the server that the registrar names,
// or else the built-in outline. Leaflet's controls and popups write markup, which the page's policy
// forbids (Trusted Types), so the buttons are our own.
import { $, html, toast } from '../base/dom.js';
import { t } from '../base/text.js';

const WORLD = [[25, 0], 0];
const OUTLINE_ZOOM = { near: 4, max: 8 };
const TILE_ZOOM = { near: 14, max: 18 };
const DECIMALS = 5; // about a meter, which the registry stores without rounding

const loadStyle = href =>
	new Promise((onload, onerror) =>
		document.head.append(
			html`<link rel="stylesheet" href=${href} @load=${onload} @error=${onerror}>`,
		),
	);

async function fetchText(path) {
	const answer = await fetch(path);
	if (!answer.ok) throw new Error(`${path}: ${answer.status}`);
	return answer.text();
}

// contrib/outline explains the format of the outline file.
function strokeOf(line) {
	const steps = line.split(' ').map(Number);
	const points = [];
	for (let i = 0, x = 0, y = 0; i < steps.length; i += 2)
		points.push([(y += steps[i + 1]) / 10, (x += steps[i]) / 10]);
	return points;
}

async function load() {
	const [tiles] = await Promise.all([
		fetchText('tiles'),
		import('/leaflet.min.js'),
		loadStyle('leaflet.css'),
	]);
	const outline =
		!tiles && (await fetchText('/console/data/outline.txt')).match(/^[-\d].*/gm).map(strokeOf);
	return { L: globalThis.L, tiles, outline };
}

let sources; // loaded when the first map comes into view
let previous; // the map of the page before

function createMap(canvas, point, { L, tiles, outline }) {
	previous?.remove();
	const zoom = tiles ? TILE_ZOOM : OUTLINE_ZOOM;
	const map = L.map(canvas, {
		attributionControl: false,
		zoomControl: false,
		doubleClickZoom: false,
		scrollWheelZoom: false,
		zoomAnimation: false,
		keyboardPanDelta: 20,
		maxZoom: zoom.max,
	});
	map.setView(...(point ? [point, zoom.near] : WORLD));
	if (tiles) L.tileLayer(tiles).addTo(map);
	else L.polyline(outline, { className: 'outline', interactive: false }).addTo(map);
	map.on({
		// The wheel scrolls the page unless the person works in the map.
		focus: () => map.scrollWheelZoom.enable(),
		blur: () => map.scrollWheelZoom.disable(),
	});
	previous = map;
	return map;
}

const mapSection = (onRequest, onZoom) =>
	html`<div>
		<h2>${t('Position')}</h2>
		<p class="map-offer">
			<button class="plain" @click=${onRequest}>${t('Choose on a map')}</button></p>
		<div class="map-view" hidden>
			<div class="map">
				<div class="canvas" tabindex="0" role="application" aria-label=${t('Map')}
					aria-describedby="map-help"></div>
				<div class="zoom">
					<button aria-label=${t('Zoom in')} @click=${() => onZoom(1)}>+</button>
					<button aria-label=${t('Zoom out')} @click=${() => onZoom(-1)}>−</button>
				</div>
			</div>
			<p class="hint" id="map-help">
				${t('Click to set the position, or move the map with the arrow keys and press Enter.')}</p>
		</div>
	</div>`.firstElementChild;

// `onPick` gets the [latitude, longitude] that the person chooses. Returns the element, and a
// function that moves the marker; null removes it. The map appears with the first position, or on
// request.
export function positionMap(onPick) {
	let map, marker, point;

	function reveal() {
		$('.map-offer', element).hidden = true;
		$('.map-view', element).hidden = false;
	}

	function onRequest() {
		reveal();
		$('.canvas', element).focus();
	}

	function show(to) {
		point = to;
		if (point) reveal();
		if (!map) return;
		if (!point) return marker.remove();
		marker.setLatLng(point).addTo(map);
		if (map.getZoom() < OUTLINE_ZOOM.near) map.setView(point, OUTLINE_ZOOM.near);
		else if (!map.getBounds().contains(point)) map.panTo(point, { animate: false });
	}

	function pick(place) {
		const { lat, lng } = place.wrap();
		const picked = [lat, lng].map(degrees => Number(degrees.toFixed(DECIMALS)));
		onPick(picked);
		toast(
			t('The position is {position}. It is not saved yet.', { position: picked.join(', ') }),
		);
	}

	function draw({ L, tiles, outline }) {
		if (!element.isConnected) return;
		map = createMap($('.canvas', element), point, { L, tiles, outline });
		if (tiles) $('.hint', element).append(' ', t('Map: {host}', { host: tiles.split('/')[2] }));
		marker = L.circleMarker([0, 0], { className: 'point', radius: 7, interactive: false });
		map.on({
			click: ({ latlng }) => pick(latlng),
			keydown: ({ originalEvent }) => originalEvent.key === 'Enter' && pick(map.getCenter()),
		});
		show(point);
	}

	function fail() {
		sources = null;
		$('.map', element).remove();
		$('.hint', element).textContent = t(
			'The map could not be loaded. Type the coordinates instead.',
		);
	}

	const element = mapSection(onRequest, step => map?.setZoom(map.getZoom() + step));
	new IntersectionObserver((entries, observer) => {
		if (!entries.some(one => one.isIntersecting)) return;
		observer.disconnect();
		(sources ??= load()).then(draw, fail);
	}).observe($('.map-view', element));
	return { element, show };
}
