package io.submarine.cluster.benchmark.sessions;

import java.io.IOException;
import java.io.OutputStream;
import java.util.UUID;

import io.submarine.cluster.Cluster;
import jakarta.servlet.http.HttpSession;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.ApplicationContext;
import org.springframework.security.authentication.UsernamePasswordAuthenticationToken;
import org.springframework.security.core.context.SecurityContextImpl;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.core.userdetails.UserDetails;
import org.springframework.session.SessionRepository;
import org.springframework.util.Assert;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/**
 * The application that is measured with each session store. It exits when its standard
 * input is closed, so that it cannot outlive the benchmark.
 */
@SpringBootApplication
@RestController
public class SessionApplication {

	private static final String CONTEXT = "SPRING_SECURITY_CONTEXT";

	private final ApplicationContext context;

	SessionApplication(ApplicationContext context) {
		this.context = context;
	}

	@GetMapping("/store")
	String store() {
		Object repository = this.context.getBeanProvider(SessionRepository.class).getIfAvailable();
		Cluster cluster = this.context.getBeanProvider(Cluster.class).getIfAvailable();
		return ((repository != null) ? repository.getClass().getSimpleName() : "Tomcat")
				+ ((cluster != null) ? " " + cluster.view().role() : "");
	}

	/** Stores what a form login stores. */
	@GetMapping("/login")
	String login(HttpSession session) {
		UserDetails user = User.withUsername(UUID.randomUUID().toString()).password("").roles("USER").build();
		session.setAttribute(CONTEXT, new SecurityContextImpl(
				UsernamePasswordAuthenticationToken.authenticated(user, null, user.getAuthorities())));
		session.setAttribute("count", 0);
		return "ok";
	}

	@GetMapping("/read")
	String read(HttpSession session) {
		Assert.state(session.getAttribute(CONTEXT) != null, "The login was lost");
		return "ok";
	}

	@GetMapping("/change")
	String change(HttpSession session) {
		session.setAttribute("count", (Integer) session.getAttribute("count") + 1);
		return read(session);
	}

	public static void main(String[] args) throws IOException {
		SpringApplication.run(SessionApplication.class, args);
		System.in.transferTo(OutputStream.nullOutputStream());
		Runtime.getRuntime().halt(0);
	}

}
