/*
 * Compiles regular expressions to instructions for a Pike VM, and runs them.
 *
 * The compiler makes one pass without recursion, with open groups on a stack.
 * An alternation or repetition shifts its operand up by one step to insert a
 * split before it. Jumps are relative, so they remain valid.
 */
#include "model/ere.h"

#include "base/check.h"

#include <string.h>

enum {
	DEPTH_MAX = ERE_GROUPS, /* the pattern itself and 9 groups */
	NOTHING = -1,           /* nothing to repeat */
	UNBOUNDED = -1,         /* {m,} */
};

/* The pattern itself, or a group that is open. */
struct level {
	int16_t start;  /* first step of the group */
	int16_t branch; /* first step of the alternative */
	int16_t ends;   /* last jump to the end of the group, linked; or -1 */
	uint8_t group;  /* its number */
};

struct compiler {
	struct ere *ere;
	const uint8_t *at;
	const uint8_t *end;
	struct reason *reason;
	struct level levels[DEPTH_MAX];
	size_t depth;
	int16_t atom; /* first step of a repetition's operand, or NOTHING */
};

static enum status
fail(struct compiler *c, enum status status, const char *what)
{
	reason_set(c->reason, "regular expression: %s", what);
	return status;
}

static enum status
emit(struct compiler *c, enum ere_op op, uint8_t arg)
{
	struct ere *ere = c->ere;

	if (ere->n >= ERE_PROGRAM_MAX)
		return fail(c, ERR_TOO_LONG, "too complicated");
	ere->steps[ere->n++] = (struct ere_step){ .op = (uint8_t)op, .arg = arg };
	return OK;
}

/* Insert an empty step at `at`. */
static enum status
open_at(struct compiler *c, int16_t at)
{
	struct ere *ere = c->ere;

	if (ere->n >= ERE_PROGRAM_MAX)
		return fail(c, ERR_TOO_LONG, "too complicated");
	memmove(&ere->steps[at + 1], &ere->steps[at], (size_t)(ere->n - at) * sizeof ere->steps[0]);
	ere->n++;
	return OK;
}

static void
set_split(struct compiler *c, int16_t at, int first, int second)
{
	c->ere->steps[at] = (struct ere_step){
		.op = ERE_SPLIT, .first = (int16_t)first, .second = (int16_t)second
	};
}

/* Emit a step that can be repeated. */
static enum status
emit_atom(struct compiler *c, enum ere_op op, uint8_t arg)
{
	c->atom = (int16_t)c->ere->n;
	return emit(c, op, arg);
}

static enum status
group_open(struct compiler *c)
{
	struct ere *ere = c->ere;

	if (ere->n_groups + 1 >= ERE_GROUPS)
		return fail(c, ERR_UNSUPPORTED, "more than 9 groups");
	ere->n_groups++;
	struct level *level = &c->levels[c->depth++];
	level->start = (int16_t)ere->n;
	level->group = ere->n_groups;
	level->ends = NOTHING;
	c->atom = NOTHING;
	enum status status = emit(c, ERE_SAVE, (uint8_t)(2 * level->group));
	level->branch = (int16_t)ere->n;
	return status;
}

/* `|`: insert a split before this alternative that leads to it and to the next
 * one, and append a jump to the end of the group. */
static enum status
branch_end(struct compiler *c)
{
	struct level *level = &c->levels[c->depth - 1];
	struct ere *ere = c->ere;

	if (ere->n == level->branch)
		return fail(c, ERR_UNSUPPORTED, "empty alternative");
	enum status status = open_at(c, level->branch);
	if (status == OK)
		status = emit(c, ERE_JUMP, 0);
	if (status != OK)
		return status;
	int16_t jump = (int16_t)(ere->n - 1);
	set_split(c, level->branch, 1, ere->n - level->branch);
	ere->steps[jump].second = level->ends; /* links the list, see group_ends */
	level->ends = jump;
	level->branch = (int16_t)ere->n;
	c->atom = NOTHING;
	return OK;
}

/* End the last alternative: patch the jumps of the others to point here. */
static enum status
group_ends(struct compiler *c)
{
	struct level *level = &c->levels[c->depth - 1];
	struct ere *ere = c->ere;

	if (ere->n == level->branch)
		return fail(c, ERR_UNSUPPORTED, "empty alternative or group");
	while (level->ends != NOTHING) {
		int16_t jump = level->ends;
		level->ends = ere->steps[jump].second;
		ere->steps[jump].first = (int16_t)(ere->n - jump);
		ere->steps[jump].second = 0;
	}
	return OK;
}

static enum status
group_close(struct compiler *c)
{
	if (c->depth == 1)
		return fail(c, ERR_MALFORMED, "unmatched )");
	enum status status = group_ends(c);
	if (status != OK)
		return status;
	const struct level *level = &c->levels[--c->depth];
	c->atom = level->start;
	return emit(c, ERE_SAVE, (uint8_t)(2 * level->group + 1));
}

/* Append a copy of the len steps at `from`. */
static enum status
copy(struct compiler *c, int16_t from, int len)
{
	struct ere *ere = c->ere;

	if (ere->n + len > ERE_PROGRAM_MAX)
		return fail(c, ERR_TOO_LONG, "too complicated");
	memcpy(&ere->steps[ere->n], &ere->steps[from], (size_t)len * sizeof ere->steps[0]);
	ere->n = (uint16_t)(ere->n + len);
	return OK;
}

/* Turn the atom in the last len steps into atom*. */
static enum status
make_star(struct compiler *c, int len)
{
	int16_t at = (int16_t)(c->ere->n - len);

	enum status status = open_at(c, at);
	if (status == OK)
		status = emit(c, ERE_JUMP, 0);
	if (status != OK)
		return status;
	set_split(c, at, 1, len + 2);
	c->ere->steps[c->ere->n - 1].first = (int16_t)(-len - 1);
	return OK;
}

/* Turn it into atom+. */
static enum status
make_plus(struct compiler *c, int len)
{
	enum status status = emit(c, ERE_SPLIT, 0);

	if (status == OK)
		set_split(c, (int16_t)(c->ere->n - 1), -len, 1);
	return status;
}

/* Turn it into (atom(atom(...)?)?)?, nested n times. */
static enum status
make_optional(struct compiler *c, int len, int n)
{
	int16_t at = (int16_t)(c->ere->n - len);

	enum status status = open_at(c, at);
	for (int i = 1; status == OK && i < n; i++) {
		status = emit(c, ERE_SPLIT, 0);
		if (status == OK)
			status = copy(c, (int16_t)(at + 1), len);
	}
	if (status != OK)
		return status;
	for (int i = 0; i < n; i++) {
		int16_t split = (int16_t)(at + i * (len + 1));
		set_split(c, split, 1, c->ere->n - split);
	}
	return OK;
}

/* Repeat the atom min to max times; max UNBOUNDED: any number of times. */
static enum status
repeat(struct compiler *c, int min, int max)
{
	int16_t from = c->atom;
	int len = c->ere->n - from;
	enum status status = OK;

	if (from == NOTHING)
		return fail(c, ERR_UNSUPPORTED, "nothing to repeat");
	c->atom = NOTHING; /* refuse a repetition of a repetition */
	if (max == 0) {
		c->ere->n = (uint16_t)from;
		return OK;
	}
	for (int i = 1; status == OK && i < min; i++)
		status = copy(c, from, len);
	if (status == OK && min > 0 && max > min)
		status = copy(c, from, len);
	if (status != OK)
		return status;
	if (max == UNBOUNDED)
		return min > 0 ? make_plus(c, len) : make_star(c, len);
	return max > min ? make_optional(c, len, max - min) : OK;
}

/* A number in an interval. @return -1: there is none, or it is too large. */
static int
read_number(struct compiler *c)
{
	int n = -1;

	while (c->at < c->end && *c->at >= '0' && *c->at <= '9') {
		n = (n < 0 ? 0 : n) * 10 + (*c->at++ - '0');
		if (n > ERE_REPEAT_MAX)
			return -1;
	}
	return n;
}

/* Read {m}, {m,} or {m,n}; the brace was read. */
static enum status
interval(struct compiler *c)
{
	int min = read_number(c);
	int max = min;

	if (min >= 0 && c->at < c->end && *c->at == ',') {
		c->at++;
		bool is_open = c->at < c->end && *c->at == '}';
		max = is_open ? UNBOUNDED : read_number(c);
		if (!is_open && max < min)
			min = -1;
	}
	if (min < 0 || c->at == c->end || *c->at++ != '}')
		return fail(c, ERR_MALFORMED, "bad {m,n}");
	return repeat(c, min, max);
}

static void
set_add(struct ere_set *set, unsigned byte)
{
	set->bits[byte / 32] |= (uint32_t)1 << (byte % 32);
}

static void
set_add_range(struct ere_set *set, unsigned from, unsigned to)
{
	for (unsigned byte = from; byte <= to; byte++)
		set_add(set, byte);
}

/* Read a [:class:] inside brackets; "[:" was read. */
static enum status
set_add_class(struct compiler *c, struct ere_set *set)
{
	static const struct {
		const char *name;
		const char *ranges; /* pairs */
	} classes[] = {
		{ "digit:]", "09" },
		{ "alpha:]", "AZaz" },
		{ "alnum:]", "09AZaz" },
		{ "upper:]", "AZ" },
		{ "lower:]", "az" },
		{ "xdigit:]", "09AFaf" },
		{ "space:]", "\t\r  " },
		{ "blank:]", "\t\t  " },
		{ "punct:]", "!/:@[`{~" },
		{ "print:]", " ~" },
		{ "graph:]", "!~" },
	};

	for (size_t i = 0; i < sizeof classes / sizeof classes[0]; i++) {
		size_t len = strlen(classes[i].name);
		if ((size_t)(c->end - c->at) < len || memcmp(c->at, classes[i].name, len) != 0)
			continue;
		c->at += len;
		for (const char *r = classes[i].ranges; *r != '\0'; r += 2)
			set_add_range(set, (uint8_t)r[0], (uint8_t)r[1]);
		return OK;
	}
	return fail(c, ERR_UNSUPPORTED, "unknown [:class:]");
}

/*
 * Read one member of a bracket expression: a class, a range or a byte. A '-'
 * that is neither first nor last may end one range and begin another; 9.3.5
 * leaves that open, so it is refused. Two valid forms are refused because BIND
 * refuses them: a last '-' after a range, also if only classes and '[' are
 * between them, and a range that begins with '['.
 * @param is_after_range whether such a '-' would be after a range; updated.
 */
static enum status
set_member(struct compiler *c, struct ere_set *set, bool is_first, bool *is_after_range)
{
	uint8_t from = *c->at++;
	uint8_t to = from;

	if (from == '-' && c->at < c->end &&
	    (*c->at == ']' ? *is_after_range : !is_first || *c->at == '-'))
		return fail(c, ERR_UNSUPPORTED, "- inside []");

	if (from == '[' && c->at < c->end && (*c->at == ':' || *c->at == '.' || *c->at == '=')) {
		if (*c->at++ != ':')
			return fail(c, ERR_UNSUPPORTED, "[. and [=");
		return set_add_class(c, set);
	}
	if (c->end - c->at >= 2 && c->at[0] == '-' && c->at[1] != ']') {
		to = c->at[1];
		c->at += 2;
		if (to < from || from == '[' || to == '[' || to == '-')
			return fail(c, ERR_MALFORMED, "bad range in []");
		*is_after_range = true;
	} else if (from != '[') {
		*is_after_range = false;
	}
	set_add_range(set, from, to);
	return OK;
}

/* Read [...]; the first bracket was read. */
static enum status
bracket(struct compiler *c)
{
	struct ere *ere = c->ere;
	bool is_after_range = false;

	if (ere->n_sets >= ERE_SETS_MAX)
		return fail(c, ERR_TOO_LONG, "too many []");
	struct ere_set *set = &ere->sets[ere->n_sets];
	*set = (struct ere_set){ { 0 } };
	bool is_negated = c->at < c->end && *c->at == '^';
	if (is_negated)
		c->at++;
	/* a first ']' is a member */
	for (bool is_first = true;; is_first = false) {
		if (c->at == c->end)
			return fail(c, ERR_MALFORMED, "unmatched [");
		if (*c->at == ']' && !is_first)
			break;
		enum status status = set_member(c, set, is_first, &is_after_range);
		if (status != OK)
			return status;
	}
	c->at++;
	for (size_t i = 0; is_negated && i < 8; i++)
		set->bits[i] = ~set->bits[i];
	return emit_atom(c, ERE_SET, ere->n_sets++);
}

static enum status
escape(struct compiler *c)
{
	if (c->at == c->end)
		return fail(c, ERR_MALFORMED, "\\ at the end");
	if (strchr("^.[]$()|*+?{}\\", *c->at) == NULL || *c->at == '\0')
		return fail(c, ERR_UNSUPPORTED, "\\ before an ordinary character");
	return emit_atom(c, ERE_BYTE, *c->at++);
}

static enum status
anchor(struct compiler *c, enum ere_op op)
{
	c->atom = NOTHING;
	return emit(c, op, 0);
}

static enum status
compile_next(struct compiler *c)
{
	uint8_t byte = *c->at++;

	switch (byte) {
	case '(':
		return group_open(c);
	case ')':
		return group_close(c);
	case '|':
		return branch_end(c);
	case '*':
		return repeat(c, 0, UNBOUNDED);
	case '+':
		return repeat(c, 1, UNBOUNDED);
	case '?':
		return repeat(c, 0, 1);
	case '{':
		return interval(c);
	case '[':
		return bracket(c);
	case '\\':
		return escape(c);
	case '^':
		return anchor(c, ERE_BEGIN);
	case '$':
		return anchor(c, ERE_END);
	case '.':
		return emit_atom(c, ERE_ANY, 0);
	default: /* any other byte stands for itself */
		return emit_atom(c, ERE_BYTE, byte);
	}
}

enum status
ere_compile(struct ere *out, struct blob pattern, struct reason *reason)
{
	struct compiler c = {
		.ere = out,
		.at = pattern.data,
		.end = pattern.data + pattern.len,
		.reason = reason,
		.depth = 1,
		.atom = NOTHING,
	};

	require(pattern.len <= UINT16_MAX);
	out->n = 0;
	out->n_sets = 0;
	out->n_groups = 0;
	c.levels[0] = (struct level){ .ends = NOTHING };
	while (c.at < c.end) {
		enum status status = compile_next(&c);
		if (status != OK)
			return status;
	}
	if (c.depth > 1)
		return fail(&c, ERR_MALFORMED, "unmatched (");
	enum status status = group_ends(&c);
	return status != OK ? status : emit(&c, ERE_DONE, 0);
}

/*
 * The matcher. For each character it keeps a list of the live paths through the
 * pattern, in order of preference and at most one per step. Consuming the
 * character produces the next list.
 */

enum { SLOTS = 2 * ERE_GROUPS };

struct path {
	uint16_t step;
	uint8_t at[SLOTS];
};

struct paths {
	size_t n;
	struct path list[ERE_PROGRAM_MAX];
};

struct search {
	const struct ere *ere;
	struct blob subject;
	struct paths lists[2];
	struct path stack[ERE_PROGRAM_MAX + 1]; /* paths still to follow */
	uint8_t seen[ERE_PROGRAM_MAX];          /* steps reached at this character */
	bool is_found;
	struct ere_match best;
};

/*
 * Follow a path through the steps that consume no input (the epsilon closure),
 * preferred branches first, and list the steps that wait for a character. Each
 * step is visited once and only a split adds a path, so the stack cannot
 * overflow.
 */
static void
follow(struct search *s, struct paths *paths, const struct path *start, size_t pos)
{
	size_t n = 0;

	s->stack[n++] = *start;
	while (n > 0) {
		struct path path = s->stack[--n];
		const struct ere_step *step = &s->ere->steps[path.step];
		if (s->seen[path.step])
			continue;
		s->seen[path.step] = 1;
		switch ((enum ere_op)step->op) {
		case ERE_SAVE:
			path.at[step->arg] = (uint8_t)pos;
			path.step++;
			s->stack[n++] = path;
			break;
		case ERE_JUMP:
			path.step = (uint16_t)(path.step + step->first);
			s->stack[n++] = path;
			break;
		case ERE_SPLIT:
			s->stack[n] = path;
			s->stack[n++].step = (uint16_t)(path.step + step->second);
			path.step = (uint16_t)(path.step + step->first);
			s->stack[n++] = path;
			break;
		case ERE_BEGIN:
		case ERE_END:
			if (pos == (step->op == ERE_BEGIN ? 0 : s->subject.len)) {
				path.step++;
				s->stack[n++] = path;
			}
			break;
		case ERE_BYTE:
		case ERE_ANY:
		case ERE_SET:
		case ERE_DONE:
			paths->list[paths->n++] = path;
			break;
		}
	}
}

static bool
consumes(const struct ere *ere, const struct ere_step *step, uint8_t byte)
{
	switch ((enum ere_op)step->op) {
	case ERE_BYTE:
		return step->arg == byte;
	case ERE_ANY:
		return true;
	case ERE_SET:
		return (ere->sets[step->arg].bits[byte / 32] >> (byte % 32)) & 1;
	case ERE_BEGIN:
	case ERE_END:
	case ERE_SAVE:
	case ERE_JUMP:
	case ERE_SPLIT:
	case ERE_DONE:
		return false;
	}
	return false;
}

/* A path has reached the end of the pattern. It becomes the best match if it
 * starts earlier, or at the same offset and is longer. */
static void
accept_match(struct search *s, const struct path *path, size_t pos)
{
	const uint8_t *best = s->best.at;

	if (s->is_found && (path->at[0] > best[0] || (path->at[0] == best[0] && pos <= best[1])))
		return;
	memcpy(s->best.at, path->at, SLOTS);
	s->best.at[1] = (uint8_t)pos;
	s->is_found = true;
}

bool
ere_search(struct ere_match *out, const struct ere *ere, struct blob subject)
{
	struct search s;
	struct path start = { .step = 0 };

	require(subject.len <= ERE_SUBJECT_MAX);
	s.ere = ere;
	s.subject = subject;
	s.is_found = false;
	memset(start.at, ERE_UNSET, SLOTS);
	struct paths *now = &s.lists[0];
	struct paths *next = &s.lists[1];
	now->n = 0;
	memset(s.seen, 0, ere->n);
	for (size_t pos = 0; pos <= subject.len; pos++) {
		if (!s.is_found) {
			start.at[0] = (uint8_t)pos;
			follow(&s, now, &start, pos);
		}
		next->n = 0;
		memset(s.seen, 0, ere->n);
		for (size_t i = 0; i < now->n; i++) {
			struct path *path = &now->list[i];
			const struct ere_step *step = &ere->steps[path->step];
			if (step->op == ERE_DONE) {
				accept_match(&s, path, pos);
			} else if (pos < subject.len && consumes(ere, step, subject.data[pos])) {
				path->step++;
				follow(&s, next, path, pos + 1);
			}
		}
		struct paths *done = now;
		now = next;
		next = done;
	}
	if (s.is_found)
		*out = s.best;
	return s.is_found;
}
