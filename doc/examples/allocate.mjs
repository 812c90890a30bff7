// Allocates any available number with a prefix, and prints it with its new PIN.
// usage: API=URL KEY=NAME:SECRET node allocate.mjs PREFIX ROUTE
const [prefix, route] = process.argv.slice(2);
const body = { prefix, count: 1, set: { properties: { route }, pin: "random" } };
const response = await fetch(`${process.env.API}/v1/numbers`, {
  method: "POST",
  headers: {
    Authorization: `Basic ${btoa(process.env.KEY)}`,
    "Content-Type": "application/json",
  },
  body: JSON.stringify(body),
});
const answer = await response.json();
if (!response.ok) {
  console.error(`${answer.code}: ${answer.detail}`);
  process.exit(1);
}
const [number] = answer.numbers;
console.log(number, answer.pins[number]);
