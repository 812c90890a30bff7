# A sample call for each operation of openapi.yaml, by operationId. A page of the reference lists
# its operations in this order. test_api_samples.py runs the pages in the order of their tags, on
# one cluster, so a sample may use what an earlier one has made.

# numbers
listAvailable: curl "$API/v1/available?prefix=1201592&limit=3"
allocateNumbers: |
  curl -u $FIRST $API/v1/numbers --json '{
      "numbers": ["+12015920500..+12015920509", "+12015927*"],
      "route": "sip:{number}@first.example"}'
getNumber: curl $API/v1/numbers/+12015920500
lookUpNumbers: |
  curl -u $SECOND $API/v1/lookups --json '{"numbers": ["+12015920500", "n/a"]}'
listNumbers: curl -u $FIRST "$API/v1/numbers?prefix=1201592&limit=3"
updateNumber: |
  curl -u $FIRST -X PATCH $API/v1/numbers/+12015920500 --json '{
      "cnam": "ACME",
      "contact": ["jo@example.net"],
      "pin": "tulip-4938"}'
updateNumbers: |
  curl -u $FIRST -X PATCH $API/v1/numbers --json '{
      "numbers": ["+12015920501..+12015920504"],
      "route": "sip:{number}@pbx.first.example"}'
listRoutes: curl -u $FIRST "$API/v1/routes?prefix=1201592"
releaseNumbers: |
  curl -u $FIRST $API/v1/numbers/release --json '{"numbers": ["+12015920509"]}'
reinstateNumbers: |
  curl -u $FIRST $API/v1/numbers/reinstate --json '{"numbers": ["+12015920509"]}'
getCallerName: curl $API/v1/numbers/+12015920500/cnam
getCertificates: curl $API/v1/numbers/+12015920500/certificates
parseNumber: curl "$API/v1/parse?country=GB&text=020-7946-0100"
parseList: |
  curl "$API/v1/parse?country=US" --json '{"text": "(201) 555-0123, +1 201 556*"}'

# ports
createPort: |
  curl -u $SECOND $API/v1/ports --json '{
      "numbers": ["+12015920500"], "activation": "manual",
      "set": {"route": "sip:{number}@next.example"}}'
listPorts: curl -u $FIRST "$API/v1/ports?direction=out&state=open"
getPort: curl -u $FIRST $API/v1/ports/$ORDER
listPortSubscribers: curl -u $FIRST $API/v1/ports/$ORDER/subscribers
listAttention: curl -u $FIRST $API/v1/attention
actOnPort: |
  curl -u $FIRST $API/v1/ports/$ORDER/approve --json '{"note": "Ready on Monday"}'
readCancelLink: |
  curl -H "E164-Link: $LINK" $API/v1/cancellation
confirmCancelLink: |
  curl $API/v1/cancellation --json "{\"token\": \"$LINK\"}"
createPortCode: |
  curl -u $FIRST $API/v1/port-codes \
      --json '{"numbers": ["+12015920501"], "for": "5678", "hours": 48}'
listPortCodes: curl -u $FIRST $API/v1/port-codes
cancelPortCode: curl -u $FIRST -X DELETE $API/v1/port-codes/+12015920501

# files
importFile: |
  curl -u $FIRST $API/v1/imports -H 'Content-Type: text/csv' --data-binary @- <<EOF
  number,route,cnam
  +12015920600,sip:bob@first.example,BOB
  EOF
readColumns: |
  curl -u $FIRST $API/v1/imports/columns -H 'Content-Type: text/csv' --data-binary @- <<EOF
  Phone Number,Customer
  +12015920600,Bob
  EOF
endList: |
  printf 'number,ocn\n+12015990000,1510\n' |
  curl -u $AUTHORITY "$API/v1/imports?sync=ports" \
      -H 'Content-Type: text/csv' --data-binary @-
  curl -u $AUTHORITY -X PUT $API/v1/lists/ports/end
resumeList: curl -u $AUTHORITY -X DELETE $API/v1/lists/ports/end
listPorted: curl -u $FIRST "$API/v1/ported?allocations=true"
getRecords: curl -u $FIRST "$API/v1/records?prefix=12015920600"
importRecords: |
  # line 1: www 300 A 192.0.2.1
  printf '\0\0\0\0\0\0\0\1\0\0\1\54\0\1\0\4\4\3www\300\0\2\1' |
  curl -u $AUTHORITY $API/v1/imports/records \
      -H 'Content-Type: application/octet-stream' --data-binary @-

# history
listEvents: curl -u $FIRST "$API/v1/events?number=12015920500&order=newest"
listChanges: curl -u $AUTHORITY "$API/v1/changes?number=12015920500"
undo: |
  curl -u $FIRST $API/v1/undo --json '{"number": "+12015920504", "last": true}'
getReport: curl -u $AUTHORITY "$API/v1/reports/utilization?by=pool"

# plan
getRegistry: curl $API/v1/registry
updateRegistry: |
  curl -u $AUTHORITY -X PATCH $API/v1/registry --json '{"country": "US"}'
listPools: curl $API/v1/pools
updatePool: |
  curl -u $AUTHORITY -X PATCH $API/v1/pools/+1201593 \
      --json '{"open": true, "digits": "11", "consent_hours": 72}'
transferBlocks: |
  curl -u $AUTHORITY $API/v1/transfers --json '{
      "numbers": ["+12015927*"], "from": "1510", "to": "5678",
      "set": {"route": "sip:{number}@next.example"}}'
getAuthority: curl $API/v1/authority
updateAuthority: |
  curl -u $AUTHORITY -X PATCH $API/v1/authority \
      --json '{"name": "Numbering Office", "help_url": "https://help.example/"}'

# carriers
listCarriers: curl $API/v1/carriers
addCarrier: |
  curl -u $AUTHORITY $API/v1/carriers/9012 --json '{"name": "Valley Telecom"}'
getCarrier: curl $API/v1/carriers/9012
updateCarrier: |
  curl -u $AUTHORITY -X PATCH $API/v1/carriers/9012 --json '{"name": "Valley Fiber"}'
removeCarrier: curl -u $AUTHORITY -X DELETE $API/v1/carriers/9012

# keys
createKey: |
  curl -u $FIRST $API/v1/keys --json '{"name": "billing.1510", "scope": "read"}'
listKeys: curl -u $FIRST $API/v1/keys
rotateKeys: |
  curl -u $FIRST $API/v1/keys/rotate --json '{"names": ["billing.1510"]}'
revokeKey: curl -u $FIRST -X DELETE $API/v1/keys/billing.1510
logIn: |
  curl $API/v1/login --json '{"number": "+12015920500", "pin": "tulip-4938"}'
whoAmI: curl --oauth2-bearer $TOKEN $API/v1/login
logOut: curl --oauth2-bearer $TOKEN -X DELETE $API/v1/login
renewSecrets: curl -u $AUTHORITY -X POST $API/v1/secrets/renew
voidPins: curl -u $AUTHORITY -X POST "$API/v1/pins/void?dry_run=true"

# web
getRdapDomain: curl $API/rdap/domain/0.0.5.0.2.9.5.1.0.2.1.e164.example
getRdapHelp: curl $API/rdap/help
getRdapOther: curl $API/rdap/entity/1510
getOpenapi: curl --compressed $API/v1/openapi.json
getConsole: curl --compressed $API/
getConsoleFile: curl --compressed $API/console.css
getConsoleModule: curl --compressed $API/console/pages/app.js
getTiles: curl $API/tiles

# monitoring
getHealth: curl $API/healthz
getReady: curl $API/readyz
getStatus: curl -u $AUTHORITY $API/v1/status
getChecks: curl -u $AUTHORITY $API/v1/checks
getClusterChecks: curl -u $AUTHORITY $API/v1/cluster/checks
getMetrics: curl -u $AUTHORITY $API/metrics

# cluster
listMembers: curl -u $AUTHORITY $API/v1/members
inviteMember: |
  curl --unix-socket $SOCKET localhost/v1/members --json '{"name": "r4"}'
removeMember: curl -u $AUTHORITY -X DELETE $API/v1/members/r4
finalizeUpgrade: curl --unix-socket $SOCKET -X POST localhost/v1/upgrade/finalize
transferLeadership: |
  curl -u $AUTHORITY -X PUT $API/v1/leader --json '{"name": "r2"}'
locateMember: |
  curl -u $AUTHORITY -X PATCH $API/v1/members/r3 \
      --json '{"address": "192.0.2.3:7300"}'
fenceMember: curl --unix-socket $SOCKET -X PUT localhost/v1/members/r3/fence
unfenceMember: curl --unix-socket $SOCKET -X DELETE localhost/v1/members/r3/fence
setNameServer: |
  curl -u $AUTHORITY -X PUT $API/v1/name-server \
      --json '{"name": "ns1", "address": "192.0.2.1:53"}'
commandDnssec: curl -u $AUTHORITY -X POST $API/v1/dnssec/enable
getDnssec: curl -u $AUTHORITY $API/v1/dnssec

# maintenance
makeBackup: curl --unix-socket $SOCKET -X POST localhost/v1/backup >backup.stream
noteBackup: |
  curl --unix-socket $SOCKET -X PUT localhost/v1/backup/last --json '{"slot": 12}'
setBackupKey: |
  curl --unix-socket $SOCKET -X PUT localhost/v1/backup/key \
      --json "{\"public_key\": \"$PUBLIC_KEY\"}"
startScrub: curl --unix-socket $SOCKET -X POST localhost/v1/scrub
getScrub: curl --unix-socket $SOCKET localhost/v1/scrub
getClock: curl -u $AUTHORITY $API/v1/clock
acceptClock: curl --unix-socket $SOCKET -X POST localhost/v1/clock/accept
reissueCertificate: curl --unix-socket $SOCKET -X POST localhost/v1/certificate/reissue
reload: curl --unix-socket $SOCKET -X POST localhost/v1/reload
stop: curl --unix-socket $SOCKET -X POST localhost/v1/stop
