package io.submarine.docs.jobs;

/** Stands in for the application's mail service. */
interface Mailer {

	void send(String address, String subject);

}
