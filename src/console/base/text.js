// All text passes through `t` or `plural`. The English sentence is its key in text-LANG.json. For
// `plural` the key is the plural form, and the value has the forms of the language by their CLDR
// names: "{n} days": { "one": "{n} Tag", "other": "{n} Tage" }.

export const LANGUAGES = { en: 'English', de: 'Deutsch', fr: 'Français' };
// The languages in which the staff's pages exist too. Nobody should get a page in two languages.
export const STAFF_LANGUAGES = ['en'];

// Marks a request as the console's, so that 401 opens no password dialog.
export const FROM_CONSOLE = { 'X-Requested-With': 'console' };

const fetchJson = url =>
	fetch(url, { headers: FROM_CONSOLE })
		.then(response => (response.ok ? response.json() : null))
		.catch(() => null);
const base = tag => tag.split('-')[0];

async function load() {
	const chosen = /\blanguage=(\w+)/.exec(document.cookie)?.[1] ?? '';
	const wanted = [chosen, ...navigator.languages, 'en']
		.map(base)
		.find(one => Object.hasOwn(LANGUAGES, one));
	if (wanted === 'en') return ['en', {}];
	const [texts, me] = await Promise.all(
		[`/console/data/text-${wanted}.json`, '/v1/login'].map(fetchJson),
	);
	const fits = !me || me.role === 'subscriber' || STAFF_LANGUAGES.includes(wanted);
	return texts && fits ? [wanted, texts] : ['en', {}];
}

const [language, catalog] = await load();
export { language };
document.documentElement.lang = language;

export function chooseLanguage(chosen) {
	document.cookie = `language=${chosen}; Max-Age=31536000; SameSite=Lax`;
	location.reload();
}

function fill(text, values) {
	const parts = text.split(/\{(\w+)\}/).map((part, i) => (i % 2 ? (values[part] ?? '') : part));
	return parts.some(part => typeof part === 'object') ? parts : parts.join('');
}

// `text` is one literal sentence, in which {name} stands for `values.name`. The result is a string,
// or a list for `html` if a value is a node.
export const t = (text, values = {}) => fill(catalog[text] || text, values);

const rules = new Intl.PluralRules(language);

// Like `t`, for a sentence that depends on a count, {n}
export function plural(n, one, other, values) {
	const forms = catalog[other] ?? { one, other };
	const text = forms[rules.select(n)] ?? forms.other;
	return fill(text, { n: Number(n).toLocaleString(language), ...values });
}

const collator = new Intl.Collator(language);

// Make a comparator that sorts items by the text or number from `keyOf`, descending if `sign` is
// -1. Items without a key come last.
export const comparing =
	(keyOf, sign = 1) =>
	(first, second) => {
		const [a, b] = [keyOf(first), keyOf(second)];
		if (a == null || b == null) return (a == null) - (b == null);
		return sign * (typeof a === 'string' ? collator.compare(a, b) : a - b);
	};
