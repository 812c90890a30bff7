// Groups the digits of numbers for reading. Countries do that by a number's first digits and its
// length, its *shape*, and only the registrar knows how. So api.js has it group one number of each
// new shape in an answer, before a page gets that answer. All pages then group a number alike.

const SHAPE_DIGITS = 7;
export const SAMPLES_MAX = 100; // in one call

// A number or block in a text. One that is part of a route or an assignment, or is quoted as it was
// typed, must stay as it is.
const NUMBER = /(?<![\w:=/'"“‘+])\+[1-9]\d{1,14}\*?(?![\w@*])/g;

const models = new Map(); // by sample: how the registrar has grouped it
const byFirstDigits = new Map(); // the model that a number of an unknown shape borrows

const digitsOf = text => text.replace(/\D/g, '');
const starOf = text => (text.endsWith('*') ? '*' : '');

// The number that stands for all of the same shape
function sampleOf(number) {
	const digits = digitsOf(number);
	return `+${digits.slice(0, SHAPE_DIGITS).padEnd(digits.length, '2')}${starOf(number)}`;
}

// Remember how the registrar has grouped a number or block.
export function noteModel(text) {
	const digits = digitsOf(text);
	models.set(sampleOf(text), text);
	// A number of the wrong length has no groups, and a block may lack its last group.
	const isWhole = text.split(' ').length > 2 && !starOf(text);
	for (let n = text.indexOf(' ') - 1; n > 0 && n <= SHAPE_DIGITS; n++)
		if (isWhole || !byFirstDigits.has(digits.slice(0, n)))
			byFirstDigits.set(digits.slice(0, n), text);
}

// A prefix without a star is grouped like its block.
const modelOf = number => models.get(sampleOf(number)) ?? models.get(sampleOf(`${number}*`));

// The sample to ask the registrar about; nothing if the grouping of this number is known
export const missingSample = number =>
	/^\+[1-9]\d{1,14}\*?$/.test(number) && !modelOf(number) ? sampleOf(number) : undefined;

// The first samples that are missing for the numbers in an answer of the API
export function missingSamples(answer) {
	const numbers = [];
	(function visit(value, name) {
		if (value && typeof value === 'object')
			for (const [key, inner] of Object.entries(value))
				visit(inner, Array.isArray(value) ? name : key);
		else if (typeof value !== 'string' || !value.includes('+')) return;
		else if (name === 'formatted') value.split('..').forEach(noteModel);
		else if (name === 'prefix' || name === 'pool') numbers.push(value.replace(/\*?$/, '*'));
		else numbers.push(...(value.match(NUMBER) ?? []));
	})(answer);
	return [...new Set(numbers.map(missingSample).filter(Boolean))].slice(0, SAMPLES_MAX);
}

// +1 201 555 0123, or +1 201 555* for a block
export function group(number) {
	const digits = [...digitsOf(number)];
	let model = modelOf(number);
	for (let n = SHAPE_DIGITS; !model && n > 0; n--)
		model = byFirstDigits.get(digits.slice(0, n).join(''));
	const head = (model ?? '+').replace('*', '').replace(/\d/g, () => digits.shift() ?? '');
	return head.trim() + digits.join('') + starOf(number);
}

// Group the numbers in a message of the registrar.
export const groupIn = message => message.replace(NUMBER, group);
