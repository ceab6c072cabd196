package io.submarine.cluster.ecosystem;

import java.io.IOException;
import java.security.Principal;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.submarine.cluster.Cluster;
import io.submarine.cluster.event.ClusterEventListener;
import io.submarine.cluster.event.ClusterEventListenerRegistry;
import io.submarine.cluster.event.ClusterEventType;
import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.topic.TopicListener;
import jakarta.servlet.http.HttpSession;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.security.config.Customizer;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.core.userdetails.UserDetailsService;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** The application that {@link SessionFloodTests} runs in each process. */
@EnableAutoConfiguration
@EnableScheduling
@RestController
class FloodedApplication {

	static final int JOB_SECONDS = 5;

	private final List<Integer> events = new CopyOnWriteArrayList<>();

	private final List<Integer> resumedEvents = new CopyOnWriteArrayList<>();

	private final List<Integer> messages = new CopyOnWriteArrayList<>();

	private final List<Long> runs = new CopyOnWriteArrayList<>();

	private final Cluster cluster;

	private final ClusterEventListenerRegistry listeners;

	private final MeterRegistry meters;

	private volatile ClusterLock held;

	FloodedApplication(Cluster cluster, ClusterEventListenerRegistry listeners, MeterRegistry meters) {
		this.cluster = cluster;
		this.listeners = listeners;
		this.meters = meters;
	}

	public static void main(String[] args) throws IOException {
		SpringApplication.run(FloodedApplication.class, args);
		// Standard input is closed when the test JVM dies, so this process cannot outlive
		// the test.
		System.in.readAllBytes();
		Runtime.getRuntime().halt(1);
	}

	@Bean
	static SecurityFilterChain security(HttpSecurity http) {
		return http.authorizeHttpRequests((requests) -> requests.anyRequest().authenticated())
			.formLogin(Customizer.withDefaults())
			.csrf((csrf) -> csrf.disable())
			.build();
	}

	@Bean
	static UserDetailsService users() {
		return (name) -> User.withUsername(name).password("{noop}password").build();
	}

	@PostMapping("/prepare")
	void prepare(@RequestParam("lock") String lock) {
		this.held = this.cluster.locks().acquire(lock);
		this.listeners.get("paused").stop();
		this.cluster.topics().subscribe("orders", Integer.class, new TopicListener<>() {

			@Override
			public void onMessage(Integer number) {
				FloodedApplication.this.messages.add(number);
			}

			@Override
			public void onGap() {
				onMessage(-1);
			}

		});
	}

	@PostMapping("/resume")
	void resume() {
		this.listeners.get("paused").start();
	}

	@GetMapping("/user")
	String user(Principal user, HttpSession session) {
		return user.getName() + " " + session.getAttribute("order");
	}

	@PostMapping("/order")
	long order(@RequestParam("number") int number, HttpSession session) {
		try (ClusterLock lock = this.cluster.locks().acquire("orders")) {
			session.setAttribute("order", number);
			this.cluster.events().publish(new Ordered(number));
			this.cluster.topics().publish("orders", number);
			return lock.token();
		}
	}

	@GetMapping("/report")
	Report report() {
		FunctionCounter evictions = this.meters.find("submarine.cluster.quota.evictions")
			.tag("quota", "anonymous-sessions")
			.functionCounter();
		return new Report(this.held.isHeld(), this.events, this.resumedEvents, this.messages, this.runs,
				(evictions != null) ? (long) evictions.count() : 0);
	}

	@ClusterEventListener(id = "running")
	void onOrder(Ordered event) {
		this.events.add(event.number());
	}

	@ClusterEventListener(id = "paused")
	void onOrderAfterPause(Ordered event) {
		this.resumedEvents.add(event.number());
	}

	@Scheduled(cron = "*/" + JOB_SECONDS + " * * * * *", scheduler = "clusterScheduler")
	void recordRun() {
		this.runs.add(currentJobPeriod());
	}

	static long currentJobPeriod() {
		return System.currentTimeMillis() / 1000 / JOB_SECONDS;
	}

	@ClusterEventType("ordered")
	record Ordered(int number) {
	}

	record Report(boolean lockHeld, List<Integer> events, List<Integer> resumedEvents, List<Integer> messages,
			List<Long> runs, long evictions) {
	}

}
