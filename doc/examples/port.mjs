// Ports a number. Without a PIN, the order is pending until the holder answers.
// usage: API=URL KEY=NAME:SECRET node port.mjs NUMBER ROUTE [PIN]
const [number, route, pin] = process.argv.slice(2);
const body = { numbers: [number], pin, set: { properties: { route } } };
const response = await fetch(`${process.env.API}/v1/ports`, {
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
console.log(answer.id, answer.state);
