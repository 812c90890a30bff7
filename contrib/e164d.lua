-- Wireshark and tshark: frames between registrars (doc/internals/peer-protocol.md).
--
--	tshark -X lua_script:contrib/e164d.lua -o tls.keylog_file:KEYS ...
--
-- KEYS is the file that e164d writes the secrets of its connections to when it
-- is started with SSLKEYLOGFILE=KEYS in its environment. TLS names the protocol
-- (ALPN "e164d-peer"), so the port does not matter.

local peer = Proto("e164d", "e164d peer protocol")

local types = {
	[1] = "GREETING", [2] = "REFUSAL", [3] = "COMPRESSED",
	[16] = "PAXOS", [17] = "REQUEST", [18] = "RESULT", [19] = "DISK",
	[20] = "HEALTH",
	[32] = "PULL", [33] = "JOIN",
	[48] = "CHANGESET", [49] = "STATE", [50] = "NODES", [51] = "WELCOME",
	[54] = "EVENTS",
	[52] = "END",
}
local kinds = { "HELLO", "REMEMBER", "PREVOTE", "GRANTED", "PREPARE", "PROMISE",
	"ACCEPT", "ACCEPTED", "REFUSED", "DIFFERS", "BEHIND", "CHOSEN",
	"HEARTBEAT", "HEARD", "STEPPED_DOWN" }
local purposes = { "messages", "a call" }
local refusals = { "another cluster", "unknown key", "no common version",
	"not now", "removed" }
local pulls = { [1] = "since slot", [3] = "snapshot" }

local HEAD = 8

-- name -> field; bodies below name them
local f = {
	len = ProtoField.uint32("e164d.len", "Bytes of the body"),
	version = ProtoField.uint8("e164d.version", "Cluster version"),
	min_version = ProtoField.uint8("e164d.min_version", "Oldest cluster version"),
	max_version = ProtoField.uint8("e164d.max_version", "Newest cluster version"),
	type = ProtoField.uint8("e164d.type", "Type", base.DEC, types),
	cluster = ProtoField.bytes("e164d.cluster", "Cluster"),
	registrar = ProtoField.uint32("e164d.registrar", "Registrar"),
	purpose = ProtoField.uint8("e164d.purpose", "For", base.DEC, purposes),
	software = ProtoField.string("e164d.software", "Version of e164d"),
	refusal = ProtoField.uint8("e164d.refusal", "Refused for", base.DEC,
	    refusals),
	kind = ProtoField.uint8("e164d.paxos.kind", "Kind", base.DEC, kinds),
	flags = ProtoField.uint8("e164d.paxos.flags", "Flags", base.HEX),
	incarnation = ProtoField.uint64("e164d.paxos.incarnation",
	    "Incarnation"),
	applied = ProtoField.uint64("e164d.paxos.applied", "Applied slot"),
	applied_hash = ProtoField.bytes("e164d.paxos.applied_hash",
	    "Its hash"),
	membership = ProtoField.uint64("e164d.paxos.membership",
	    "Membership slot"),
	wall = ProtoField.uint64("e164d.paxos.wall", "Wall clock, ms"),
	round = ProtoField.uint64("e164d.paxos.round", "Ballot: round"),
	candidate = ProtoField.uint32("e164d.paxos.candidate",
	    "Ballot: registrar"),
	slot = ProtoField.uint64("e164d.slot", "Slot"),
	hash = ProtoField.bytes("e164d.hash", "Hash"),
	start_proof = ProtoField.bytes("e164d.paxos.start_proof",
	    "Proof of the start"),
	proof = ProtoField.bytes("e164d.paxos.proof",
	    "Proof of ballot and slot"),
	other = ProtoField.uint64("e164d.paxos.other",
	    "Other process: incarnation"),
	start = ProtoField.uint64("e164d.paxos.start", "Nonce of the start",
	    base.HEX),
	digest = ProtoField.bytes("e164d.digest", "Digest"),
	time = ProtoField.uint64("e164d.time", "Time of the slot, ms"),
	nonce = ProtoField.uint64("e164d.paxos.nonce", "Nonce", base.HEX),
	remembered = ProtoField.uint64("e164d.paxos.remembered",
	    "Remembered incarnation"),
	accepted = ProtoField.uint64("e164d.paxos.accepted", "Accepted: slot"),
	accepted_round = ProtoField.uint64("e164d.paxos.accepted_round",
	    "Accepted: round"),
	accepted_candidate = ProtoField.uint32(
	    "e164d.paxos.accepted_candidate", "Accepted: registrar"),
	value = ProtoField.bytes("e164d.value", "Value"),
	tag = ProtoField.uint64("e164d.tag", "Tag"),
	status = ProtoField.uint8("e164d.status", "Status"),
	leader = ProtoField.uint32("e164d.leader", "Leader"),
	changed = ProtoField.uint32("e164d.changed", "Names changed"),
	pull = ProtoField.uint8("e164d.pull", "Wanted", base.DEC, pulls),
	since = ProtoField.uint64("e164d.since", "Since"),
	last = ProtoField.uint64("e164d.last", "Last slot"),
	serial = ProtoField.uint32("e164d.serial", "Serial"),
	names = ProtoField.uint64("e164d.names", "Names"),
	there = ProtoField.bytes("e164d.there", "Names are there up to"),
	rest = ProtoField.bytes("e164d.rest", "Rest"),
}
local fields = {}
for _, field in pairs(f) do
	fields[#fields + 1] = field
end
peer.fields = fields

-- type -> fields of the body in order, with their bytes; "" is not shown,
-- the rest of the body is shown as it is
local bodies = {
	[1] = { "cluster", 16, "registrar", 4, "min_version", 1, "max_version", 1,
	    "purpose", 1, "", 5 },
	[2] = { "refusal", 1 },
	[16] = { "kind", 1, "flags", 1, "incarnation", 8, "start", 8,
	    "other", 8, "start_proof", 16, "applied", 8, "applied_hash", 32,
	    "membership", 8, "wall", 8, "round", 8, "candidate", 4, "slot", 8,
	    "hash", 32, "proof", 16, "nonce", 8, "remembered", 8, "", 32,
	    "accepted", 8, "accepted_round", 8, "accepted_candidate", 4 },
	[17] = { "tag", 8 },
	[18] = { "tag", 8, "status", 1, "leader", 4, "slot", 8, "hash", 32,
	    "changed", 4 },
	[32] = { "pull", 1, "since", 8, "last", 8 },
	[49] = { "version", 1, "slot", 8, "hash", 32, "digest", 32, "time", 8,
	    "serial", 4, "names", 8 },
	[50] = { "slot", 8 },
	[52] = { "status", 1, "last", 8 },
}

local function dissect_body(body, tree, type)
	local at = 0
	local layout = bodies[type] or {}
	for i = 1, #layout, 2 do
		local name, len = layout[i], layout[i + 1]
		if at + len > body:len() then
			break
		end
		if name ~= "" then
			tree:add(f[name], body(at, len))
		end
		at = at + len
	end
	if at < body:len() then
		local rest = { [1] = f.software, [16] = f.value, [32] = f.there }
		tree:add(rest[type] or f.rest, body(at))
	end
end

local function frame_len(tvb, _, offset)
	return HEAD + tvb(offset, 4):uint()
end

local function dissect_frame(tvb, pinfo, root)
	local type = tvb(5, 1):uint()
	local name = types[type] or "unknown"
	local tree = root:add(peer, tvb(), "e164d " .. name)

	if type == 16 and tvb:len() > HEAD then
		name = kinds[tvb(HEAD, 1):uint()] or name
	end
	pinfo.cols.protocol = "e164d"
	pinfo.cols.info:append(" " .. name)
	pinfo.cols.info:fence()
	tree:add(f.len, tvb(0, 4))
	tree:add(f.type, tvb(5, 1))
	if tvb:len() > HEAD then
		dissect_body(tvb(HEAD):tvb(), tree, type)
	end
	return tvb:len()
end

function peer.dissector(tvb, pinfo, root)
	dissect_tcp_pdus(tvb, root, HEAD, frame_len, dissect_frame)
	return tvb:len()
end

DissectorTable.get("tls.alpn"):add("e164d-peer", peer)
