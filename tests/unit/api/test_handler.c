/*
 * The control socket from client to server, with a real registrar's state
 * behind it. The tests answer the submitted requests themselves.
 */
#include "unit/unit.h"

#include "unit/api/held.h"
#include "unit/replica/home.h"

#include "base/check.h"
#include "api/client.h"
#include "api/control.h"
#include "dns/rdata.h"
#include "model/key.h"
#include "crypto/crypto.h"
#include "replica/service/service.h"

#include <signal.h>
#include <sys/socket.h>
#include <sys/un.h>

enum { HANG_S = 180, IN_FLIGHT_MAX = 16, REGION_LEN = 1 << 20 };

static struct engine *engine; /* no test changes its state */
static sigset_t stop_signal;  /* blocked in all threads */

struct scene {
	struct service service;
	struct held held;
	struct control *handler;
	struct arena arena;
	struct image *image; /* of show_change; NULL: none */
	void *region;
};

struct net_counters __wrap_net_counters(const struct net *net);

/* This registrar has no network. */
struct net_counters
__wrap_net_counters(const struct net *net)
{
	(void)net;
	return (struct net_counters){ 0 };
}

static int
setup(void **state)
{
	struct scene *scene = calloc(1, sizeof *scene);

	(void)alarm(HANG_S);
	struct service *service = &scene->service;
	service->conf = &conf;
	service->engine = engine;
	service->engine_thread = engine_thread_create(service->engine);
	service->publish = publish_create();
	arena_init(&scene->arena);
	snprintf(conf.control, sizeof conf.control, "%s/made/c.sock", dir.path);
	held_init(&scene->held);
	if (control_start(&scene->handler, &conf, &scene->service, &reason) !=
	    OK)
		return -1;
	*state = scene;
	return 0;
}

static int
teardown(void **state)
{
	struct scene *scene = *state;

	/* a test that failed has requests left */
	for (size_t i = 0; i < scene->held.n_kept; i++) {
		if (scene->held.kept[i] != NULL)
			held_return(&scene->held, i, ERR_CLOSED, 0);
	}
	if (scene->handler != NULL)
		control_stop(scene->handler);
	held_fini(&scene->held);
	publish_destroy(scene->service.publish);
	engine_thread_stop(scene->service.engine_thread);
	engine_thread_destroy(scene->service.engine_thread);
	if (scene->image != NULL)
		image_destroy(scene->image);
	free(scene->region);
	arena_fini(&scene->arena);
	free(scene);
	return 0;
}

static struct client *
come_in(struct scene *scene)
{
	struct client *client = NULL;

	assert_int_equal(client_connect(&client, scene->service.conf->control,
			     &reason),
	    OK);
	control_accept(scene->handler);
	return client;
}

static enum status
call(struct client *client, const char *json, struct json_message **reply,
    struct reason *why)
{
	struct json_message *message = NULL;

	*reply = NULL;
	*why = (struct reason){ "" };
	assert_int_equal(message_decode(&message,
			     (struct blob){
				 (const uint8_t *)json, strlen(json) },
			     why),
	    OK);
	enum status status = client_call(client, message, reply, why);
	message_destroy(message);
	return status;
}

/* Make a change that claims to come from somebody else. */
static void
make_change(struct scene *scene, struct blob *bytes)
{
	static const uint8_t owner[] = { 1, '1' };
	static const uint8_t txt[] = { 8, 'o', 'c', 'n', '=', '1', '5', '1',
		'0' };
	const struct request_rr rr = { .owner = { owner, 2 },
		.type = TYPE_TXT,
		.rclass = CLASS_IN,
		.ttl = 300,
		.rdata = { txt, sizeof txt } };
	struct request request = { .channel = CHANNEL_UPDATE,
		.changes = &rr,
		.n_changes = 1,
		.time_signed_s = 5,
		.actor = {
		    .role = ROLE_REGISTRAR, .registrar = "r9", .uid = 12345 } };

	assert_int_equal(request_encode(&scene->arena, bytes, &request), OK);
}

static void
send_change(struct scene *scene, struct client *client, uint32_t tag)
{
	struct blob bytes;

	make_change(scene, &bytes);
	assert_int_equal(client_send_request(client, tag, bytes, &reason), OK);
}

static struct answer
next_answer(struct client *client)
{
	struct frame frame;
	struct answer answer;

	assert_int_equal(client_next(client, &frame, &reason), OK);
	assert_int_equal(frame.kind, FRAME_OUTCOME);
	assert_int_equal(answer_read(&answer, frame.payload), OK);
	return answer;
}

static void
expect_refused(struct scene *scene, const char *json, enum status status,
    const char *words)
{
	struct client *client = come_in(scene);
	struct json_message *reply = NULL;

	assert_int_equal(call(client, json, &reply, &reason), status);
	assert_string_equal(reason.text, words);
	client_close(client);
}

/* Scripts rely on these members of the status. */
static void
call_status__keys_and_values(void **state)
{
	struct client *client = come_in(*state);
	struct json_message *reply = NULL;
	uint64_t number = 0;

	assert_int_equal(call(client, "{\"verb\":\"status\"}", &reply, &reason),
	    OK);
	assert_string_equal(message_text(reply, "registrar"), "r1");
	assert_string_equal(message_text(reply, "zone"), "e164.example.");
	assert_string_equal(message_text(reply, "role"), "voter");
	assert_string_equal(message_text(reply, "leader"), "r1");
	assert_true(message_number(reply, "serial", &number));
	assert_int_equal(number, 42);
	assert_true(message_number(reply, "slot_chosen", &number));
	assert_int_equal(number, 1);
	assert_true(message_number(reply, "slot_applied", &number));
	assert_int_equal(number, 1);
	assert_true(message_number(reply, "voters", &number));
	assert_true(message_number(reply, "quorum", &number));
	message_destroy(reply);
	client_close(client);
}

/* The actor of a request comes from the kernel, not from the client. */
static void
session_submit__lying_client__actor_of_the_socket(void **state)
{
	struct scene *scene = *state;
	struct client *client = come_in(scene);

	send_change(scene, client, 77);
	held_wait(&scene->held, 1);
	const struct request *request = &scene->held.kept[0]->request;
	assert_int_equal(request->channel, CHANNEL_CONTROL);
	assert_int_equal(request->actor.role, ROLE_AUTHORITY);
	assert_string_equal(request->actor.registrar, "r1");
	assert_int_equal(request->actor.uid, getuid());
	assert_int_equal(request->time_signed_s, 0);
	assert_int_equal(request->n_changes, 1);
	held_return(&scene->held, 0, OK, 5);
	struct answer answer = next_answer(client);
	assert_int_equal(answer.tag, 77);
	assert_int_equal(answer.status, OK);
	assert_int_equal(answer.rcode, 5);
	assert_int_equal(answer.at, 1);
	assert_int_equal(answer.slot, 100);
	client_close(client);
}

/* Answers may come in any order. Their tag tells which request they answer. */
static void
session_submit__several__answers_by_tag(void **state)
{
	struct scene *scene = *state;
	struct client *client = come_in(scene);

	for (uint32_t tag = 0; tag < 3; tag++)
		send_change(scene, client, tag);
	held_wait(&scene->held, 3);
	held_return(&scene->held, 2, OK, 0);
	assert_int_equal(next_answer(client).tag, 2);
	held_return(&scene->held, 0, ERR_BUSY, 0);
	struct answer answer = next_answer(client);
	assert_int_equal(answer.tag, 0);
	assert_int_equal(answer.status, ERR_BUSY);
	assert_true(answer.reason.text[0] != '\0');
	held_return(&scene->held, 1, OK, 0);
	assert_int_equal(next_answer(client).tag, 1);
	client_close(client);
}

/* At most 16 requests of a client are in flight. The rest wait in its socket.
 * */
static void
session_submit__too_many__not_read(void **state)
{
	struct scene *scene = *state;
	struct client *client = come_in(scene);
	struct client *other = come_in(scene);
	struct json_message *reply = NULL;

	for (uint32_t tag = 0; tag <= IN_FLIGHT_MAX; tag++)
		send_change(scene, client, tag);
	held_wait(&scene->held, IN_FLIGHT_MAX);
	/* another client is still served */
	assert_int_equal(call(other, "{\"verb\":\"status\"}", &reply, &reason),
	    OK);
	message_destroy(reply);
	assert_int_equal(held_count(&scene->held), IN_FLIGHT_MAX);
	held_return(&scene->held, 0, OK, 0);
	held_wait(&scene->held, IN_FLIGHT_MAX + 1);
	for (size_t i = 1; i <= IN_FLIGHT_MAX; i++)
		held_return(&scene->held, i, OK, 0);
	for (size_t i = 0; i <= IN_FLIGHT_MAX; i++)
		(void)next_answer(client);
	client_close(other);
	client_close(client);
}

/* Serve a version of slot 5 that has the records of make_change. */
static void
show_change(struct scene *scene)
{
	static const uint8_t owner[] = { 1, '1' };
	static const uint8_t txt[] = { 8, 'o', 'c', 'n', '=', '1', '5', '1',
		'0' };
	const struct record record = {
		.type = TYPE_TXT, .ttl = 300, .rdata = { txt, sizeof txt }
	};
	struct node node = { 0 };

	scene->region = aligned_alloc(8, REGION_LEN);
	assert_int_equal(image_create(&scene->image, scene->region, REGION_LEN),
	    OK);
	assert_int_equal(rrsets_build(&scene->arena, &node.rrsets, &record, 1),
	    OK);
	image_begin(scene->image);
	assert_int_equal(image_load(scene->image, (struct blob){ owner, 2 },
			     &node),
	    OK);
	publish_set(scene->service.publish, image_commit(scene->image, 5, 1),
	    NULL);
}

/* Requests of a client that disconnects are decided all the same. */
static void
session_close__with_requests_on_their_way__waited_for(void **state)
{
	struct scene *scene = *state;
	struct client *client = come_in(scene);

	send_change(scene, client, 1);
	send_change(scene, client, 2);
	held_wait(&scene->held, 2);
	client_close(client);
	client = come_in(scene);
	send_change(scene, client, 3);
	held_wait(&scene->held, 3);
	for (size_t i = 0; i < 3; i++)
		held_return(&scene->held, i, OK, 0);
	assert_int_equal(next_answer(client).tag, 3);
	client_close(client);
}

/* A malformed request is refused with a reason. The connection stays usable. */
static void
on_request__malformed__said(void **state)
{
	static const uint8_t bytes[] = { 1, 2, 3 };
	struct scene *scene = *state;
	struct client *client = come_in(scene);

	assert_int_equal(client_send_request(client, 9,
			     (struct blob){ bytes, sizeof bytes }, &reason),
	    OK);
	struct answer answer = next_answer(client);
	assert_int_equal(answer.tag, 9);
	assert_int_equal(answer.status, ERR_MALFORMED);
	assert_true(answer.reason.text[0] != '\0');
	send_change(scene, client, 10);
	held_wait(&scene->held, 1);
	held_return(&scene->held, 0, OK, 0);
	assert_int_equal(next_answer(client).tag, 10);
	client_close(client);
}

/* Bytes that are not a frame get one error, then the connection ends. */
static void
on_frame__not_the_protocol__closed(void **state)
{
	static const struct {
		const char *bytes;
		size_t len;
	} inputs[] = {
		{ "GET / HTTP/1.1\r\n\r\n", 18 }, { "\0\0\0\0\1", 5 },
		{ "\0\0\0\1\7", 5 },    /* only the server sends END */
		{ "\0\0\0\3\1{}x", 8 }, /* rubbish after a good call */
		{ "\0\0\0\2\1{", 6 },   /* not JSON */
		{ "\0\0\0\2\3\0", 6 },  /* a request without a tag */
		{ "\0\x30\0\0\3", 5 },  /* longer than any request */
	};
	struct scene *scene = *state;
	struct sockaddr_un address = { .sun_family = AF_UNIX };
	char answer[4096];

	memcpy(address.sun_path, conf.control, strlen(conf.control));
	for (size_t i = 0; i < sizeof inputs / sizeof inputs[0]; i++) {
		int fd = socket(AF_UNIX, SOCK_STREAM, 0);
		size_t len = 0;
		ssize_t n = 0;
		assert_int_equal(connect(fd, (struct sockaddr *)&address,
				     sizeof address),
		    0);
		control_accept(scene->handler);
		assert_int_equal(send(fd, inputs[i].bytes, inputs[i].len, 0),
		    inputs[i].len);
		(void)shutdown(fd, SHUT_WR);
		while ((n = recv(fd, answer + len, sizeof answer - len, 0)) > 0)
			len += (size_t)n;
		close(fd);
		if (len == 0 && i != 3)
			fail_msg("input %zu: nothing is said", i);
	}
	struct client *client = come_in(scene);
	struct json_message *reply = NULL;
	assert_int_equal(call(client, "{\"verb\":\"status\"}", &reply, &reason),
	    OK);
	message_destroy(reply);
	client_close(client);
}

/* A call with a bad argument is refused with a text that says what is wrong. */
static void
session_call__bad_arguments__refused(void **state)
{
	struct scene *scene = *state;

	expect_refused(scene, "{}", ERR_UNSUPPORTED,
	    "e164d does not know this call; use the e164ctl of its version");
	expect_refused(scene, "{\"verb\":\"fly\"}", ERR_UNSUPPORTED,
	    "e164d does not know this call; use the e164ctl of its version");
	assert_int_equal(held_count(&scene->held), 0);
}

/* "stop" asks the server to stop. The socket works until control_stop. */
static void
call_stop__asked__handed_on(void **state)
{
	struct scene *scene = *state;
	struct client *client = come_in(scene);
	struct json_message *reply = NULL;

	assert_int_equal(call(client, "{\"verb\":\"stop\"}", &reply, &reason),
	    OK);
	message_destroy(reply);
	assert_int_equal(sigwaitinfo(&stop_signal, NULL), SIGTERM);
	client_close(client);
}

static void *
stop_handler(void *arg)
{
	control_stop(arg);
	return NULL;
}

/* control_stop waits until the engine has returned all requests. */
static void
control_stop__requests_on_their_way__waits(void **state)
{
	struct scene *scene = *state;
	struct client *client = come_in(scene);
	struct frame frame;
	pthread_t thread;

	send_change(scene, client, 5);
	held_wait(&scene->held, 1);
	assert_int_equal(pthread_create(&thread, NULL, stop_handler,
			     scene->handler),
	    0);
	scene->handler = NULL;
	held_return(&scene->held, 0, OK, 0);
	assert_int_equal(next_answer(client).tag, 5);
	assert_int_equal(client_next(client, &frame, &reason), ERR_CLOSED);
	pthread_join(thread, NULL);
	assert_int_equal(access(conf.control, F_OK), -1);
	client_close(client);
	assert_int_equal(client_connect(&client, conf.control, &reason),
	    ERR_NOT_RUNNING);
}

/* Only its owner can use the socket. A second server cannot take its path. */
static void
control_start__socket__mode_and_lock(void **state)
{
	struct scene *scene = *state;
	struct control *second = NULL;
	struct stat info;

	assert_int_equal(stat(conf.control, &info), 0);
	assert_int_equal(info.st_mode & 0777, 0600);
	assert_int_equal(control_start(&second, &conf, &scene->service,
			     &reason),
	    ERR_LOCKED);
	assert_non_null(strstr(reason.text, "another process listens on"));
	assert_null(second);
}

/* A socket that no process listens on is replaced; any other file is kept. */
static void
control_start__what_is_there__stale_or_foreign(void **state)
{
	struct scene *scene = *state;
	struct conf other = conf;
	struct sockaddr_un address = { .sun_family = AF_UNIX };
	struct control *handler = NULL;

	snprintf(other.control, sizeof other.control, "%s/stale", dir.path);
	memcpy(address.sun_path, other.control, strlen(other.control));
	int fd = socket(AF_UNIX, SOCK_STREAM, 0);
	assert_int_equal(bind(fd, (struct sockaddr *)&address, sizeof address),
	    0);
	close(fd);
	assert_int_equal(control_start(&handler, &other, &scene->service,
			     &reason),
	    OK);
	control_stop(handler);

	FILE *file = fopen(other.control, "w");
	assert_non_null(file);
	fclose(file);
	assert_int_equal(control_start(&handler, &other, &scene->service,
			     &reason),
	    ERR_EXISTS);
	assert_non_null(strstr(reason.text, "is not a socket"));
	assert_int_equal(access(other.control, F_OK), 0);
}

int
main(void)
{
#define TEST(f) cmocka_unit_test_setup_teardown(f, setup, teardown)
	const struct CMUnitTest tests[] = {
		TEST(call_status__keys_and_values),
		TEST(session_submit__lying_client__actor_of_the_socket),
		TEST(session_submit__several__answers_by_tag),
		TEST(session_submit__too_many__not_read),
		TEST(session_close__with_requests_on_their_way__waited_for),
		TEST(on_request__malformed__said),
		TEST(on_frame__not_the_protocol__closed),
		TEST(session_call__bad_arguments__refused),
		TEST(call_stop__asked__handed_on),
		TEST(control_stop__requests_on_their_way__waits),
		TEST(control_start__socket__mode_and_lock),
		TEST(control_start__what_is_there__stale_or_foreign),
	};
#undef TEST

	sigemptyset(&stop_signal);
	sigaddset(&stop_signal, SIGTERM);
	pthread_sigmask(SIG_BLOCK, &stop_signal, NULL);
	if (sec_init() != OK)
		return 1;
	home_make(42);
	const struct engine_config config = home_config();
	engine = home_open(&config);
	int n_failed = cmocka_run_group_tests(tests, NULL, NULL);
	engine_close(engine);
	temp_dir_remove(&dir);
	return n_failed;
}
