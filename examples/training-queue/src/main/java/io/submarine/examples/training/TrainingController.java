package io.submarine.examples.training;

import java.time.ZoneId;
import java.util.List;
import java.util.UUID;

import io.submarine.cluster.job.JobSchedule;

import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

/** The HTTP API. A real application would take the user from the login. */
@RestController
@RequestMapping("/users/{user:[a-z]{1,40}}")
class TrainingController {

	private final TrainingQueue queue;

	TrainingController(TrainingQueue queue) {
		this.queue = queue;
	}

	@PostMapping("/experiments")
	@ResponseStatus(HttpStatus.ACCEPTED)
	Experiment submit(@PathVariable String user, @RequestParam int epochs) {
		Experiment experiment = new Experiment(user, UUID.randomUUID().toString(), epochs, 0);
		this.queue.submit(experiment);
		return experiment;
	}

	@GetMapping("/experiments")
	List<Experiment> list(@PathVariable String user) {
		return this.queue.list(user);
	}

	@PutMapping("/schedule")
	void schedule(@PathVariable String user, @RequestParam int epochs,
			@RequestParam(defaultValue = "0 0 2 * * *") String cron, @RequestParam(defaultValue = "UTC") ZoneId zone) {
		this.queue.schedule(user, epochs, JobSchedule.cron(cron, zone));
	}

	@DeleteMapping("/schedule")
	void unschedule(@PathVariable String user) {
		this.queue.unschedule(user);
	}

	@ExceptionHandler
	ProblemDetail invalidArgument(IllegalArgumentException ex) {
		return ProblemDetail.forStatusAndDetail(HttpStatus.BAD_REQUEST, ex.getMessage());
	}

}
