package io.submarine.tutorial.additions;

import java.io.IOException;
import java.security.Principal;
import java.util.UUID;

import jakarta.servlet.http.HttpSession;

import org.springframework.cache.annotation.CacheEvict;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.messaging.simp.SimpMessagingTemplate;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.servlet.mvc.method.annotation.SseEmitter;

/** The endpoints that the side-by-side test adds to the shop. */
@RestController
public class TrafficController {

	private final JdbcTemplate jdbc;

	private final SimpMessagingTemplate broker;

	TrafficController(JdbcTemplate jdbc, SimpMessagingTemplate broker) {
		this.jdbc = jdbc;
		this.broker = broker;
	}

	/**
	 * Accepts an order over HTTP, because an order over STOMP has no response that could
	 * report a failure.
	 */
	@PostMapping("/orders")
	@CacheEvict(cacheNames = "sales", key = "#product")
	public void order(@RequestParam String product, Principal customer, HttpSession session) {
		this.jdbc.update("insert into orders (product, customer) values (?, ?)", product, customer.getName());
		session.setAttribute("lastOrder", UUID.randomUUID().toString());
		this.broker.convertAndSend("/topic/news", customer.getName() + " has ordered " + product + ".");
	}

	/**
	 * Opens a stream that never ends, so that a graceful shutdown uses up the grace
	 * period.
	 */
	@GetMapping("/stream")
	public SseEmitter stream() throws IOException {
		SseEmitter emitter = new SseEmitter(0L);
		emitter.send("open");
		return emitter;
	}

}
