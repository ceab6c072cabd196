package io.submarine.examples.shop;

import java.security.Principal;

import org.springframework.messaging.handler.annotation.MessageMapping;
import org.springframework.messaging.handler.annotation.SendTo;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;

/** Serves the sales figures, accepts orders, and announces each order to all browsers. */
@RestController
class ShopController {

	private final Orders orders;

	ShopController(Orders orders) {
		this.orders = orders;
	}

	@GetMapping("/sales/{product}")
	long sales(@PathVariable String product) {
		return this.orders.count(product);
	}

	@MessageMapping("/orders")
	@SendTo("/topic/news")
	String order(String product, Principal customer) {
		this.orders.place(product, customer.getName());
		return customer.getName() + " has ordered " + product + ".";
	}

}
